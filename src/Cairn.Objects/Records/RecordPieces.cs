using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Tells the layers below how the data of the namespace's records is cut.</summary>
internal sealed class RecordPieces : IRecordPieces
{
    /// <remarks>
    /// The pieces have no IDs, which the entry lists in the same order. A record that cannot be parsed has no pieces,
    /// so that the drives can still agree on it and copy it.
    /// </remarks>
    /// <exception cref="RecordFormatException">The space belongs to a newer release.</exception>
    public IReadOnlyList<DataPiece> GetPieces(RegisterSpace space, ReadOnlyMemory<byte> body)
    {
        RegisterSpaceModel model = RegisterSpaces.Find(space) ?? throw RecordFormatException.NewerSpace(space);
        try
        {
            return model.GetPieces(body);
        }
        catch (RecordFormatException)
        {
            return [];
        }
    }

    public bool CanParse(RegisterSpace space, RegisterValue value) => space switch
    {
        RegisterSpace.Objects => VersionRecordCodec.CanParse(value),
        RegisterSpace.Buckets => RecordFormat.TryDecode(value.Body, body => BucketRecordCodec.Decode(body.Span)) is { },
        RegisterSpace.Uploads => RecordFormat.TryDecode(value, UploadRecordCodec.Decode) is { },
        RegisterSpace.Parts => RecordFormat.TryDecode(value, PartRecordCodec.Decode) is { },
        _ => true,
    };

    public bool IsDeleteMarker(RegisterSpace space, ReadOnlyMemory<byte> body) =>
        space == RegisterSpace.Objects && VersionRecordCodec.IsDeleteMarker(body.Span);

    public RegisterDraft AddDates(RegisterSpace space, RegisterDraft draft, Ballot stamp) =>
        RecordDates.Add(space, draft, stamp);

    public RegisterDraft AddLateWrite(RegisterSpace space, RegisterDraft draft, DateTimeOffset now) =>
        space == RegisterSpace.Objects ? RecordDates.AddLateWrite(draft, now) : draft;

    public IReadOnlyList<int> GetPartNumbers(RegisterValue version) =>
        VersionRecordCodec.DecodeHead(version.Body.Span).ETag.PartCount == 0
            ? []
            : [.. VersionRecordCodec.Decode(version, withParts: true).Parts.Select(part => part.Number)];

    /// <remarks>The birth is not enough, because a site's intents reuse their slots.</remarks>
    public bool HaveSameBytes(RegisterKey key, RegisterValue first, RegisterValue second)
    {
        if (key.Space != RegisterSpace.Objects || first.Birth != second.Birth)
        {
            return false;
        }

        VersionRecord one = VersionRecordCodec.Decode(first, withParts: false);
        VersionRecord other = VersionRecordCodec.Decode(second, withParts: false);
        return one.ETag == other.ETag
            && one.Pieces.Select(piece => piece.Size).SequenceEqual(other.Pieces.Select(piece => piece.Size))
            && SealedIdsOf(one, first).SequenceEqual(SealedIdsOf(other, second));
    }

    public bool DifferOnlyInPieces(RegisterKey key, RegisterEntry first, RegisterEntry second)
    {
        if (first.Birth != second.Birth || first.Data.Count == 0 || first.Data.Count != second.Data.Count)
        {
            return false;
        }

        // Re-encoding is the only change of a part that keeps its birth.
        return key.Space == RegisterSpace.Parts || (key.Space == RegisterSpace.Objects
            && EncodeWithoutCodes(key, first.Body.Span, first.Data).AsSpan()
                .SequenceEqual(EncodeWithoutCodes(key, second.Body.Span, second.Data)));
    }

    /// <summary>Returns a form of a version's record that re-encoding does not change. It must not be stored.</summary>
    public static byte[] EncodeWithoutCodes(RegisterKey key, ReadOnlySpan<byte> body, IReadOnlyList<DataId> data)
    {
        VersionRecord record = DecodeForRecoding(key, body, data, written: null);
        return VersionRecordCodec.EncodeWithoutCodes(record with { Fields = record.Fields.WithoutLastWrite() });
    }

    /// <summary>Decodes a version's record, and sets the fields that allow its pieces to be replaced.</summary>
    public static VersionRecord DecodeForRecoding(
        RegisterKey key, ReadOnlySpan<byte> body, IReadOnlyList<DataId> data, Ballot? written)
    {
        VersionRecord record = VersionRecordCodec.Decode(body, data, withParts: true);
        RecordFields fields = record.Fields
            .WithWritten(written)
            .WithEncryption(record.Fields.Encryption?.WithHome(key, data));
        return record with { Fields = fields };
    }

    /// <summary>Returns the record of a part with another piece that has the same stored bytes.</summary>
    public static byte[] EncodeRecodedPart(RegisterValue present, DataPiece piece, bool isEncrypted)
    {
        PartRecord part = PartRecordCodec.Decode(present);
        DataId? sealedId = isEncrypted ? part.SealedId ?? part.Piece.Id : null;
        return PartRecordCodec.Encode(part with { Piece = piece, SealedId = sealedId });
    }

    private static IReadOnlyList<DataId> SealedIdsOf(VersionRecord record, RegisterValue value) =>
        record.Fields.Encryption is { } key ? key.Home?.Pieces ?? value.Data : [];
}
