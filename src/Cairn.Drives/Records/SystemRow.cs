using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>The rows of the System family that hold drive-wide values.</summary>
internal static class SystemRow
{
    private const byte Layout = 1;
    private const byte RecoveringFlag = 1;
    private const byte LostRangesFlag = 2;
    private const byte ClosedFlag = 1;
    private const byte GatePrefix = (byte)'c';

    /// <summary>Which drive the index belongs to, and whether that drive is recovering.</summary>
    public static byte[] IdentityKey { get; } = "identity"u8.ToArray();

    /// <summary>Accepts at or below this ballot are refused for registers without a row.</summary>
    public static byte[] FloorKey { get; } = "floor"u8.ToArray();

    /// <summary>
    /// The highest ballot of any tombstone that this drive may have purged (see DriveStanding.Forgotten).
    /// </summary>
    public static byte[] ForgottenKey { get; } = "forgotten"u8.ToArray();

    /// <summary>An upper bound of every ballot that the drive has promised or accepted.</summary>
    public static byte[] HighestKey { get; } = "highest"u8.ToArray();

    /// <summary>This row exists only between a clean close and the next open.</summary>
    public static byte[] CleanKey { get; } = "stopped"u8.ToArray();

    /// <summary>This row exists between a clean close and the next open if values were still pending.</summary>
    public static byte[] PendingKey { get; } = "pending"u8.ToArray();

    /// <summary>This row exists while the drive keeps shards that none of its entries refers to.</summary>
    public static byte[] RetainingKey { get; } = "retaining"u8.ToArray();

    public static byte[] GateLower { get; } = [GatePrefix];

    public static byte[] GateUpper { get; } = [GatePrefix + 1];

    /// <summary>
    /// The key of the row that says whether a bucket accepts values, and which gate request last set that.
    /// </summary>
    public static byte[] GateKey(BucketId bucket)
    {
        byte[] key = new byte[1 + sizeof(ulong)];
        key[0] = GatePrefix;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(1), bucket.Value);
        return key;
    }

    public static byte[] EncodeGate(ReadOnlySpan<byte> key, BucketGate gate)
    {
        byte[] row = new byte[2 + sizeof(ulong) + RowSeal.Size];
        row[0] = Layout;
        row[1] = gate.IsClosed ? ClosedFlag : (byte)0;
        BinaryPrimitives.WriteUInt64BigEndian(row.AsSpan(2), gate.Attempt);
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }

    public static BucketGate DecodeGate(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(Layout);
        bool isClosed = (reader.Byte() & ClosedFlag) != 0;
        ulong attempt = reader.BigEndian64();
        BucketId bucket = new(BinaryPrimitives.ReadUInt64BigEndian(key[1..]));
        return new BucketGate(bucket, attempt, isClosed);
    }

    /// <remarks>A release that knows no lost ranges takes a drive that has some for recovering.</remarks>
    public static byte[] EncodeIdentity(DriveId drive, bool isRecovering, bool hasLostRanges = false)
    {
        byte[] row = new byte[2 + 16 + RowSeal.Size];
        row[0] = Layout;
        row[1] = isRecovering ? RecoveringFlag : (byte)(hasLostRanges ? RecoveringFlag | LostRangesFlag : 0);
        drive.Value.TryWriteBytes(row.AsSpan(2), bigEndian: true, out _);
        RowSeal.Write(IndexFamily.System, IdentityKey, row);
        return row;
    }

    public static (DriveId Drive, bool IsRecovering) DecodeIdentity(ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, IdentityKey, row));
        reader.ExpectVersion(Layout);
        bool isRecovering = (reader.Byte() & (RecoveringFlag | LostRangesFlag)) == RecoveringFlag;
        return (new DriveId(reader.Uuid()), isRecovering);
    }

    /// <summary>Whether an intact identity says that the drive has lost ranges. That of a recovering drive does not.</summary>
    public static bool HasLostRanges(byte[] identity) => (identity[1] & LostRangesFlag) != 0;

    public static byte[] EncodeBallot(ReadOnlySpan<byte> key, Ballot ballot)
    {
        byte[] row = new byte[1 + Ballot.Size + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Ballot(ballot);
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }

    public static Ballot DecodeBallot(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(Layout);
        return reader.Ballot();
    }

    /// <summary>Encodes a marker row, which carries no information other than its presence.</summary>
    public static byte[] EncodeMark(ReadOnlySpan<byte> key)
    {
        byte[] row = new byte[1 + RowSeal.Size];
        row[0] = Layout;
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }
}
