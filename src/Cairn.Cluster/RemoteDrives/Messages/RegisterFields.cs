using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>Encodes and decodes the fields of messages about registers.</summary>
/// <remarks>
/// An entry's slot and ballot usually equal its birth, and are then omitted. This makes a listing of a thousand entries
/// a third smaller.
/// </remarks>
internal static class RegisterFields
{
    private const byte Committed = 1;
    private const byte Removed = 2;
    private const byte SlotIsNull = 4;
    private const byte SlotIsBirth = 8;
    private const byte BallotIsBirth = 16;
    private const byte Excluding = 32;
    private const byte IsAlone = 64;
    private const byte HasSpareShards = 128;

    // An entry has at least its birth, its flags, the shard index, the length of the body and the number of data IDs.
    private const int MinEntrySize = Ballot.Size + 4;

    public static void Slot(this ref ByteWriter writer, VersionId value) => writer.Ballot(value.Birth);

    public static VersionId Slot(this ref ByteReader reader) => new(reader.Ballot());

    public static void OptionalSlot(this ref ByteWriter writer, VersionId? value)
    {
        writer.Flag(value is not null);
        if (value is { } slot)
        {
            writer.Slot(slot);
        }
    }

    public static VersionId? OptionalSlot(this ref ByteReader reader) => reader.Flag() ? reader.Slot() : null;

    public static void Drive(this ref ByteWriter writer, DriveId value) => writer.Uuid(value.Value);

    public static DriveId Drive(this ref ByteReader reader) => new(reader.Uuid());

    public static void Key(this ref ByteWriter writer, RegisterKey value) => writer.Bytes(value.Encoded.Span);

    /// <summary>Reads a key into memory of its own, because the drive keeps keys after the call.</summary>
    public static RegisterKey Key(this ref ByteReader reader)
    {
        ReadOnlySpan<byte> encoded = reader.Bytes();
        return encoded.Length >= RegisterKey.HeaderSize
            ? RegisterKey.FromEncoded(encoded.ToArray())
            : throw new MessageFormatException("A register key is too short to hold a space and a bucket.");
    }

    public static void Entry(this ref ByteWriter writer, RegisterEntry entry)
    {
        byte flags = 0;
        flags |= entry.IsCommitted ? Committed : (byte)0;
        flags |= entry.IsRemoved ? Removed : (byte)0;
        flags |= entry.Slot.IsNull ? SlotIsNull : entry.Slot.Birth == entry.Birth ? SlotIsBirth : (byte)0;
        flags |= entry.Ballot == entry.Birth ? BallotIsBirth : (byte)0;
        flags |= entry.ExcludesYounger ? Excluding : (byte)0;
        flags |= entry.AloneSince is null ? (byte)0 : IsAlone;
        flags |= entry.SpareShards == 0 ? (byte)0 : HasSpareShards;
        writer.Byte(flags);
        writer.Ballot(entry.Birth);
        if ((flags & (SlotIsNull | SlotIsBirth)) == 0)
        {
            writer.Slot(entry.Slot);
        }

        if ((flags & BallotIsBirth) == 0)
        {
            writer.Ballot(entry.Ballot);
        }

        if (entry.AloneSince is { } aloneSince)
        {
            writer.Ballot(aloneSince);
        }

        if (entry.SpareShards != 0)
        {
            writer.Byte((byte)entry.SpareShards);
        }

        writer.Byte(entry.ShardIndex);
        writer.Bytes(entry.Body.Span);
        writer.DataIds(entry.Data);
    }

    public static RegisterEntry Entry(this ref ByteReader reader)
    {
        byte flags = reader.Byte();
        Ballot birth = reader.Ballot();
        VersionId slot = (flags & SlotIsNull) != 0 ? VersionId.Null
            : (flags & SlotIsBirth) != 0 ? new VersionId(birth) : reader.Slot();
        return new RegisterEntry
        {
            Slot = slot,
            Birth = birth,
            Ballot = (flags & BallotIsBirth) != 0 ? birth : reader.Ballot(),
            AloneSince = (flags & IsAlone) != 0 ? reader.Ballot() : null,
            SpareShards = (flags & HasSpareShards) != 0 ? ReadSpareShards(ref reader) : 0,
            ExcludesYounger = (flags & Excluding) != 0,
            IsCommitted = (flags & Committed) != 0,
            IsRemoved = (flags & Removed) != 0,
            ShardIndex = reader.Byte(),
            Body = reader.BytesMemory(),
            Data = reader.DataIds(),
        };
    }

    public static void Entries(this ref ByteWriter writer, IReadOnlyList<RegisterEntry> entries)
    {
        writer.Number(entries.Count);
        for (int i = 0; i < entries.Count; i++)
        {
            writer.Entry(entries[i]);
        }
    }

    public static RegisterEntry[] Entries(this ref ByteReader reader)
    {
        RegisterEntry[] entries = new RegisterEntry[reader.Count(MinEntrySize)];
        for (int i = 0; i < entries.Length; i++)
        {
            entries[i] = reader.Entry();
        }

        return entries;
    }

    public static void DataIds(this ref ByteWriter writer, IReadOnlyList<DataId> data)
    {
        writer.Number(data.Count);
        for (int i = 0; i < data.Count; i++)
        {
            writer.DataId(data[i]);
        }
    }

    public static DataId[] DataIds(this ref ByteReader reader)
    {
        int count = reader.Count(DataId.Size);
        if (count == 0)
        {
            return [];
        }

        DataId[] data = new DataId[count];
        for (int i = 0; i < count; i++)
        {
            data[i] = reader.DataId();
        }

        return data;
    }

    private static int ReadSpareShards(ref ByteReader reader)
    {
        int count = reader.Byte();
        return count is > 0 and <= RegisterEntry.MaxSpareShards
            ? count
            : throw new MessageFormatException($"An entry has an invalid number of spare shards, {count}.");
    }
}
