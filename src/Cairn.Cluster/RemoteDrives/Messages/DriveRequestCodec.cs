using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>Encodes and decodes the part of a drive request that follows the ID of the drive.</summary>
/// <remarks>Decoded byte fields are slices of the request, so they are valid only as long as its buffer is.</remarks>
internal static class DriveRequestCodec
{
    // A missed write has a drive, a key with its length, a slot and a ballot.
    private const int MinMissedSize = 16 + 1 + RegisterKey.HeaderSize + (2 * Ballot.Size);

    // A note has a key with its length, a slot, a ballot and a kind.
    private const int MinNoteSize = 1 + RegisterKey.HeaderSize + (2 * Ballot.Size) + 1;

    // A commit has a key with its length, a slot, a ballot and the number of drives that missed it.
    private const int MinCommitSize = 1 + RegisterKey.HeaderSize + (2 * Ballot.Size) + 1;

    public static void WriteAccept(Frame frame, AcceptRequest request)
    {
        ByteWriter writer = new(frame);
        writer.Key(request.Key);
        writer.Entry(request.Entry);
        writer.Flag(request.HasInline);
        if (request.HasInline)
        {
            writer.Bytes(request.Inline.Span);
        }
    }

    public static AcceptRequest ReadAccept(ref ByteReader reader)
    {
        RegisterKey key = reader.Key();
        RegisterEntry entry = reader.Entry();
        bool hasInline = reader.Flag();

        // The drive assigns the inline shard to the entry's first data ID, without checking that the entry has one.
        return hasInline && entry.Data.Count == 0
            ? throw new MessageFormatException("An inline shard was sent with a value that has no data.")
            : new AcceptRequest(key, entry, hasInline ? ReadInlineShard(ref reader) : default, hasInline);
    }

    /// <summary>Appends the checksum of the inline shard that ends a request.</summary>
    public static void WriteInlineChecksum(Frame frame, ReadOnlySpan<byte> shard) =>
        new ByteWriter(frame).LittleEndian64(Crc64Nvme.Compute(shard));

    /// <summary>Reads the checksum at the end of a request. Returns null if there is none.</summary>
    public static ulong? ReadChecksum(ref ByteReader reader) => reader.Remaining == 0 ? null : reader.LittleEndian64();

    private static ReadOnlyMemory<byte> ReadInlineShard(ref ByteReader reader)
    {
        ReadOnlyMemory<byte> shard = reader.BytesMemory();
        return ReadChecksum(ref reader) is { } expected && expected != Crc64Nvme.Compute(shard.Span)
            ? throw new MessageFormatException("A shard was corrupted in memory on its way to this node.")
            : shard;
    }

    public static void WritePrepare(Frame frame, RegisterKey key, Ballot ballot, VersionId? slot)
    {
        ByteWriter writer = new(frame);
        writer.Key(key);
        writer.Ballot(ballot);
        writer.OptionalSlot(slot);
    }

    public static (RegisterKey Key, Ballot Ballot, VersionId? Slot) ReadPrepare(ref ByteReader reader) =>
        (reader.Key(), reader.Ballot(), reader.OptionalSlot());

    public static void WriteCommit(Frame frame, CommitRequest request)
    {
        ByteWriter writer = new(frame);
        writer.Key(request.Key);
        writer.Slot(request.Slot);
        writer.Ballot(request.Ballot);
        writer.Number(request.Missed.Count);
        foreach (DriveId drive in request.Missed)
        {
            writer.Drive(drive);
        }
    }

    public static CommitRequest ReadCommit(ref ByteReader reader)
    {
        RegisterKey key = reader.Key();
        VersionId slot = reader.Slot();
        Ballot ballot = reader.Ballot();
        DriveId[] missed = new DriveId[reader.Count(16)];
        for (int i = 0; i < missed.Length; i++)
        {
            missed[i] = reader.Drive();
        }

        return new CommitRequest(key, slot, ballot, missed);
    }

    public static void WriteCommits(Frame frame, IReadOnlyList<CommitRequest> requests)
    {
        ByteWriter writer = new(frame);
        writer.Number(requests.Count);
        foreach (CommitRequest request in requests)
        {
            WriteCommit(frame, request);
        }
    }

    public static CommitRequest[] ReadCommits(ref ByteReader reader)
    {
        CommitRequest[] requests = new CommitRequest[reader.Count(MinCommitSize)];
        for (int i = 0; i < requests.Length; i++)
        {
            requests[i] = ReadCommit(ref reader);
        }

        return requests;
    }

    public static void WriteNotedCommits(Frame frame, IReadOnlyList<CommitRequest> requests)
    {
        ByteWriter writer = new(frame);
        writer.Number(requests.Count);
        foreach (CommitRequest request in requests)
        {
            writer.Byte((byte)request.Noted);
            WriteCommit(frame, request);
        }
    }

    public static CommitRequest[] ReadNotedCommits(ref ByteReader reader)
    {
        CommitRequest[] requests = new CommitRequest[reader.Count(1 + MinCommitSize)];
        for (int i = 0; i < requests.Length; i++)
        {
            ChangeKind kind = ReadKind(ref reader);
            requests[i] = ReadCommit(ref reader) with { Noted = kind };
        }

        return requests;
    }

    public static void WriteListNotes(Frame frame, Ballot after, int limit)
    {
        ByteWriter writer = new(frame);
        writer.Ballot(after);
        writer.Number(limit);
    }

    public static (Ballot After, int Limit) ReadListNotes(ref ByteReader reader) => (reader.Ballot(), reader.Number32());

    public static void WriteNotes(Frame frame, IReadOnlyList<ChangeNote> notes, byte version)
    {
        ByteWriter writer = new(frame);
        writer.Number(notes.Count);
        foreach (ChangeNote note in notes)
        {
            writer.Key(note.Key);
            writer.Slot(note.Slot);
            writer.Ballot(note.Ballot);
            writer.Byte((byte)note.Kind);
        }

        if (version >= ProtocolRange.WithIntegrity)
        {
            NoteOrigins.Write(ref writer, notes);
        }
    }

    public static ChangeNote[] ReadNotes(ref ByteReader reader)
    {
        ChangeNote[] notes = new ChangeNote[reader.Count(MinNoteSize)];
        for (int i = 0; i < notes.Length; i++)
        {
            notes[i] = new ChangeNote(reader.Key(), reader.Slot(), reader.Ballot(), ReadKind(ref reader));
        }

        NoteOrigins.Read(ref reader, notes);
        return notes;
    }

    public static void WriteClearNotes(Frame frame, IReadOnlyList<Ballot> changes)
    {
        ByteWriter writer = new(frame);
        writer.Number(changes.Count);
        foreach (Ballot change in changes)
        {
            writer.Ballot(change);
        }
    }

    public static Ballot[] ReadClearNotes(ref ByteReader reader)
    {
        Ballot[] changes = new Ballot[reader.Count(Ballot.Size)];
        for (int i = 0; i < changes.Length; i++)
        {
            changes[i] = reader.Ballot();
        }

        return changes;
    }

    public static void WriteForget(Frame frame, RegisterKey key, VersionId slot, Ballot ballot)
    {
        ByteWriter writer = new(frame);
        writer.Key(key);
        writer.Slot(slot);
        writer.Ballot(ballot);
    }

    public static (RegisterKey Key, VersionId Slot, Ballot Ballot) ReadForget(ref ByteReader reader) =>
        (reader.Key(), reader.Slot(), reader.Ballot());

    public static void WriteRead(Frame frame, RegisterKey key, VersionId? slot, bool withInline)
    {
        ByteWriter writer = new(frame);
        writer.Key(key);
        writer.OptionalSlot(slot);
        writer.Flag(withInline);
    }

    public static (RegisterKey Key, VersionId? Slot, bool WithInline) ReadRead(ref ByteReader reader) =>
        (reader.Key(), reader.OptionalSlot(), reader.Flag());

    public static void WriteList(Frame frame, ListRequest request)
    {
        ByteWriter writer = new(frame);
        writer.Byte((byte)request.Space);
        writer.LittleEndian64(request.Bucket.Value);
        writer.Bytes(request.Prefix.Span);
        writer.Bytes(request.From.Span);
        writer.Bytes(request.Delimiter.Span);
        writer.Flag(request.AllVersions);
        writer.Flag(request.OlderThan is not null);
        if (request.OlderThan is { } olderThan)
        {
            writer.Ballot(olderThan);
        }

        writer.Flag(request.OnlyIfClosed);
        writer.Number(request.Limit);
    }

    public static ListRequest ReadList(ref ByteReader reader) => new()
    {
        Space = (RegisterSpace)reader.Byte(),
        Bucket = new BucketId(reader.LittleEndian64()),
        Prefix = reader.BytesMemory(),
        From = reader.BytesMemory(),
        Delimiter = reader.BytesMemory(),
        AllVersions = reader.Flag(),
        OlderThan = reader.Flag() ? reader.Ballot() : null,
        OnlyIfClosed = reader.Flag(),
        Limit = reader.Number32(),
    };

    public static void WriteListSome(Frame frame, ListRequest request, PartitionFilter partitions)
    {
        ByteWriter writer = new(frame);
        writer.Raw(partitions.Bits.Span);
        WriteList(frame, request);
    }

    public static ListRequest ReadListSome(ref ByteReader reader)
    {
        PartitionFilter partitions = PartitionFilter.OfBits(reader.Raw(PartitionFilter.Size));
        return ReadList(ref reader) with { Partitions = partitions };
    }

    public static void WriteRestoreInline(
        Frame frame, RegisterKey key, DataId data, ReadOnlySpan<byte> shard)
    {
        ByteWriter writer = new(frame);
        writer.Key(key);
        writer.DataId(data);
        writer.Bytes(shard);
    }

    public static (RegisterKey Key, DataId Data, ReadOnlyMemory<byte> Shard) ReadRestoreInline(ref ByteReader reader) =>
        (reader.Key(), reader.DataId(), ReadInlineShard(ref reader));

    public static void WriteDataIds(Frame frame, IReadOnlyList<DataId> data)
    {
        ByteWriter writer = new(frame);
        writer.DataIds(data);
    }

    public static void WriteGate(Frame frame, BucketGate gate)
    {
        ByteWriter writer = new(frame);
        writer.LittleEndian64(gate.Bucket.Value);
        writer.LittleEndian64(gate.Attempt);
        writer.Flag(gate.IsClosed);
    }

    public static BucketGate ReadGate(ref ByteReader reader) =>
        new(new BucketId(reader.LittleEndian64()), reader.LittleEndian64(), reader.Flag());

    public static void WriteListMissed(Frame frame, DriveId missing, RegisterKey? after, int limit)
    {
        ByteWriter writer = new(frame);
        writer.Drive(missing);
        writer.Flag(after is not null);
        if (after is { } key)
        {
            writer.Key(key);
        }

        writer.Number(limit);
    }

    public static (DriveId Missing, RegisterKey? After, int Limit) ReadListMissed(ref ByteReader reader) =>
        (reader.Drive(), reader.Flag() ? reader.Key() : null, reader.Number32());

    public static void WriteMissed(Frame frame, IReadOnlyList<MissedWrite> lines)
    {
        ByteWriter writer = new(frame);
        writer.Number(lines.Count);
        foreach (MissedWrite line in lines)
        {
            writer.Drive(line.Drive);
            writer.Key(line.Key);
            writer.Slot(line.Slot);
            writer.Ballot(line.Ballot);
        }
    }

    public static MissedWrite[] ReadMissed(ref ByteReader reader)
    {
        MissedWrite[] lines = new MissedWrite[reader.Count(MinMissedSize)];
        for (int i = 0; i < lines.Length; i++)
        {
            lines[i] = new MissedWrite(reader.Drive(), reader.Key(), reader.Slot(), reader.Ballot());
        }

        return lines;
    }

    public static void WriteListGates(Frame frame, BucketId? after, int limit)
    {
        ByteWriter writer = new(frame);
        writer.Flag(after is not null);
        if (after is { } bucket)
        {
            writer.LittleEndian64(bucket.Value);
        }

        writer.Number(limit);
    }

    public static (BucketId? After, int Limit) ReadListGates(ref ByteReader reader) =>
        (reader.Flag() ? new BucketId(reader.LittleEndian64()) : null, reader.Number32());

    public static void WriteGates(Frame frame, IReadOnlyList<BucketGate> gates)
    {
        ByteWriter writer = new(frame);
        writer.Number(gates.Count);
        foreach (BucketGate gate in gates)
        {
            WriteGate(frame, gate);
        }
    }

    public static BucketGate[] ReadGates(ref ByteReader reader)
    {
        BucketGate[] gates = new BucketGate[reader.Count(sizeof(ulong))];
        for (int i = 0; i < gates.Length; i++)
        {
            gates[i] = ReadGate(ref reader);
        }

        return gates;
    }

    private static ChangeKind ReadKind(ref ByteReader reader)
    {
        byte kind = reader.Byte();
        return kind <= (byte)ChangeKind.Amendment
            ? (ChangeKind)kind
            : throw new MessageFormatException($"A change has the unknown kind {kind}.");
    }
}
