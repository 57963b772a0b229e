using Cairn.Objects.Encryption;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>An uploaded part as its register has it.</summary>
/// <param name="Number">1..10,000.</param>
/// <param name="Birth">When it was uploaded.</param>
/// <param name="Record">Its register's body.</param>
/// <param name="Size">Of the content, in bytes; the piece may be encrypted, and longer.</param>
internal sealed record HeldPart(int Number, Ballot Birth, PartRecord Record, long Size)
{
    /// <summary>The part is listed as empty, and a completion that names it fails.</summary>
    /// <remarks>If it were omitted, a client that completes the listed parts would create a truncated object.</remarks>
    public bool IsUnparsable { get; private init; }

    public static HeldPart OfUnparsable(int number, Ballot birth) =>
        new(number, birth, new PartRecord(default, new(default, 0, default), null), 0) { IsUnparsable = true };

    public static HeldPart Of(int number, Ballot birth, PartRecord record, bool isSealed) => new(
        number, birth, record, isSealed ? SealedSizes.ContentOf(record.Piece.Size) : record.Piece.Size);

    public ObjectPart Describe(DateTimeOffset date) => new(Number, Size, Record.ETag.ToString(), Record.Checksum, date);
}
