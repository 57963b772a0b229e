using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>
/// A row of the Shards family: the data's referrers, and this drive's inline shard or the length of its shard file.
/// </summary>
/// <remarks>
/// Layout: version, kind (1: inline, 2: file), count of referrers, each with key length, key and slot; then the inline
/// bytes, or the length of the shard in its file and an optional proof, which older releases ignore and drop.
/// </remarks>
internal sealed record ShardRow
{
    private const byte Layout = 1;
    private const byte InlineKind = 1;
    private const byte FileKind = 2;

    // The 10,000 parts of an object then take at most 10 MiB.
    private const int MaxKeptSize = 1 << 10;

    public required IReadOnlyList<ShardReferrer> Referrers { get; init; }

    public bool IsInline { get; init; }

    public ReadOnlyMemory<byte> Inline { get; init; }

    /// <summary>The length of the shard in its file, in bytes, excluding checksums.</summary>
    public long FileLength { get; init; }

    public FileProof? Proof { get; init; }

    /// <summary>Whether the row alone shows that a file holds the right shard.</summary>
    public bool ProvesFile => Proof is { } proof && (proof.IsComplete || FileLength == 0);

    /// <summary>Computes the checksum that an inline shard's row has if this is its only referrer.</summary>
    /// <remarks>Most rows have one referrer, so writes and reads get this checksum without a second pass.</remarks>
    public static ulong ComputeSeal(ReadOnlySpan<byte> key, ShardReferrer referrer, ReadOnlyMemory<byte> inline) =>
        SealOf(new ShardRow { Referrers = [referrer], IsInline = true, Inline = inline }.Encode(key));

    public static ulong SealOf(ReadOnlySpan<byte> row) => BinaryPrimitives.ReadUInt64LittleEndian(row[^RowSeal.Size..]);

    public static byte[] Key(DataId data)
    {
        byte[] key = new byte[DataId.Size];
        data.Write(key);
        return key;
    }

    public byte[] Encode(ReadOnlySpan<byte> key)
    {
        int size = 2 + ByteWriter.SizeOfNumber(Referrers.Count) + RowSeal.Size
            + (IsInline ? Inline.Length : ByteWriter.SizeOfNumber(FileLength))
            + (Proof is null ? 0 : ShardLabel.Size + Proof.Tags.Length);
        foreach (ShardReferrer referrer in Referrers)
        {
            int length = referrer.Key.Encoded.Length;
            size += ByteWriter.SizeOfNumber(length) + length + Ballot.Size;
        }

        byte[] row = GC.AllocateUninitializedArray<byte>(size);
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Byte(IsInline ? InlineKind : FileKind);
        writer.Number(Referrers.Count);
        foreach (ShardReferrer referrer in Referrers)
        {
            writer.Bytes(referrer.Key.Encoded.Span);
            writer.Ballot(referrer.Slot.Birth);
        }

        if (IsInline)
        {
            writer.Raw(Inline.Span);
        }
        else
        {
            writer.Number(FileLength);
        }

        if (Proof is not null)
        {
            Span<byte> proof = row.AsSpan(size - RowSeal.Size - Proof.Tags.Length - ShardLabel.Size);
            ShardLabel.Write(Proof.Label, proof);
            Proof.Tags.Span.CopyTo(proof[ShardLabel.Size..]);
        }

        RowSeal.Write(IndexFamily.Shards, key, row);
        return row;
    }

    /// <exception cref="Os.DriveIoException">Corrupt, or written by a newer release.</exception>
    public static ShardRow Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.Shards, key, row));
        reader.ExpectVersion(Layout);
        bool isInline = reader.Byte() == InlineKind;
        ShardReferrer[] referrers = new ShardReferrer[reader.Count()];
        for (int i = 0; i < referrers.Length; i++)
        {
            RegisterKey register = RegisterKey.FromEncoded(reader.Bytes().ToArray());
            referrers[i] = new ShardReferrer(register, new VersionId(reader.Ballot()));
        }

        return isInline
            ? new ShardRow { Referrers = referrers, IsInline = true, Inline = reader.Rest() }
            : new ShardRow { Referrers = referrers, FileLength = reader.Number(), Proof = ReadProof(ref reader) };
    }

    /// <summary>
    /// Gets the inline bytes without decoding the referrers, because this is the hot path of small reads.
    /// </summary>
    /// <returns>False when the shard is in a file.</returns>
    public static bool TryGetInline(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row, out ReadOnlyMemory<byte> inline)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.Shards, key, row));
        reader.ExpectVersion(Layout);
        bool isInline = reader.Byte() == InlineKind;
        for (int left = reader.Count(); left > 0; left--)
        {
            reader.Bytes();
            reader.Raw(Ballot.Size);
        }

        inline = isInline ? reader.Rest() : default;
        return isInline;
    }

    /// <summary>
    /// Guesses the first referrer of a row that fails its checksum. The result is only a hint for the repair.
    /// </summary>
    public static ShardReferrer? GuessReferrer(ReadOnlyMemory<byte> row)
    {
        try
        {
            ByteReader reader = RowFormat.Reader(row);
            reader.ExpectVersion(Layout);
            reader.Byte();
            return reader.Count() == 0
                ? null
                : new ShardReferrer(RegisterKey.FromEncoded(reader.Bytes().ToArray()), new VersionId(reader.Ballot()));
        }
        catch (Exception e) when (e is Os.DriveIoException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Whether the row names a file. This does not verify the row.</summary>
    public static bool IsOfFile(ReadOnlySpan<byte> row) => RowFormat.NamesFile(row);

    /// <summary>Returns a row to keep in memory. A reader holds all parts of an object, whose tags can take many MiB.</summary>
    public static byte[] Shorten(ReadOnlySpan<byte> key, byte[] row) =>
        row.Length > MaxKeptSize && IsOfFile(row) && RowSeal.IsIntact(IndexFamily.Shards, key, row)
        && Decode(key, row) is { Proof: { } proof } shard
            ? (shard with { Proof = proof with { Tags = default } }).Encode(key)
            : row;

    public bool IsReferredBy(ShardReferrer referrer) => Referrers.Contains(referrer);

    public ShardRow With(ShardReferrer referrer) => this with { Referrers = [.. Referrers, referrer] };

    public ShardRow Without(ShardReferrer referrer) =>
        this with { Referrers = [.. Referrers.Where(other => other != referrer)] };

    private static FileProof? ReadProof(ref ByteReader reader) =>
        !reader.IsAtEnd && ShardLabel.Read(reader.Raw(ShardLabel.Size)) is { } label
            ? new FileProof(label, reader.Rest())
            : null;
}
