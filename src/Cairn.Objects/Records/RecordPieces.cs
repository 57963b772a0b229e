using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;

namespace Cairn.Objects.Records;

/// <summary>Tells the layers below how the data of the namespace's records is cut.</summary>
internal sealed class RecordPieces : IRecordPieces
{
    /// <remarks>Without ids, which the entry lists in the same order.</remarks>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public IReadOnlyList<DataPiece> GetPieces(RegisterSpace space, ReadOnlyMemory<byte> body) =>
        (RegisterSpaces.Find(space) ?? throw RecordFormatException.NewerSpace(space)).GetPieces(body);

    public IReadOnlyList<int> GetPartNumbers(RegisterValue version) =>
        VersionRecordCodec.DecodeHead(version.Body.Span).ETag.PartCount == 0
            ? []
            : [.. VersionRecordCodec.Decode(version, withParts: true).Parts.Select(part => part.Number)];
}
