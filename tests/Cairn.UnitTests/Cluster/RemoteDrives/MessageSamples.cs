using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;

namespace Cairn.UnitTests.Cluster.RemoteDrives;

/// <summary>Every message about drives, filled by chance, with what reads it and writes it again.</summary>
internal static class MessageSamples
{
    private delegate void Rewriter(ref ByteReader reader, Frame frame);

    private static readonly Dictionary<string, (Action<Frame, SimRandom> Write, Rewriter Rewrite)> Messages = new()
    {
        ["accept"] = (
            (frame, random) => DriveRequestCodec.WriteAccept(frame, Accept(random)),
            (ref reader, frame) => DriveRequestCodec.WriteAccept(frame, DriveRequestCodec.ReadAccept(ref reader))),
        ["prepare"] = (
            (frame, random) => DriveRequestCodec.WritePrepare(frame, Key(random), Ballot(random), OptionalSlot(random)),
            (ref reader, frame) =>
            {
                (RegisterKey key, Ballot ballot, VersionId? slot) = DriveRequestCodec.ReadPrepare(ref reader);
                DriveRequestCodec.WritePrepare(frame, key, ballot, slot);
            }),
        ["commit"] = (
            (frame, random) => DriveRequestCodec.WriteCommit(frame, Commit(random)),
            (ref reader, frame) => DriveRequestCodec.WriteCommit(frame, DriveRequestCodec.ReadCommit(ref reader))),
        ["commits"] = (
            (frame, random) => DriveRequestCodec.WriteCommits(frame, Some(random, 4, Commit)),
            (ref reader, frame) => DriveRequestCodec.WriteCommits(frame, DriveRequestCodec.ReadCommits(ref reader))),
        ["forget"] = (
            (frame, random) => DriveRequestCodec.WriteForget(frame, Key(random), Slot(random), Ballot(random)),
            (ref reader, frame) =>
            {
                (RegisterKey key, VersionId slot, Ballot ballot) = DriveRequestCodec.ReadForget(ref reader);
                DriveRequestCodec.WriteForget(frame, key, slot, ballot);
            }),
        ["read"] = (
            (frame, random) => DriveRequestCodec.WriteRead(frame, Key(random), OptionalSlot(random), random.Chance(0.5)),
            (ref reader, frame) =>
            {
                (RegisterKey key, VersionId? slot, bool withInline) = DriveRequestCodec.ReadRead(ref reader);
                DriveRequestCodec.WriteRead(frame, key, slot, withInline);
            }),
        ["list"] = (
            (frame, random) => DriveRequestCodec.WriteList(frame, List(random)),
            (ref reader, frame) => DriveRequestCodec.WriteList(frame, DriveRequestCodec.ReadList(ref reader))),
        ["list-some"] = (
            (frame, random) => DriveRequestCodec.WriteListSome(
                frame, List(random), PartitionFilter.Of([random.Next(1024), random.Next(1024), 1023])),
            (ref reader, frame) =>
            {
                ListRequest request = DriveRequestCodec.ReadListSome(ref reader);
                DriveRequestCodec.WriteListSome(frame, request, request.Partitions!);
            }),
        ["list-bucket-gates"] = (
            (frame, random) => DriveRequestCodec.WriteListGates(
                frame, random.Chance(0.5) ? new BucketId(random.NextUInt64()) : null, random.Next(10_000)),
            (ref reader, frame) =>
            {
                (BucketId? after, int limit) = DriveRequestCodec.ReadListGates(ref reader);
                DriveRequestCodec.WriteListGates(frame, after, limit);
            }),
        ["restore-inline"] = (
            (frame, random) => DriveRequestCodec.WriteRestoreInline(frame, Key(random), Data(random), Bytes(random, 200)),
            (ref reader, frame) =>
            {
                (RegisterKey key, DataId data, ReadOnlyMemory<byte> shard) = DriveRequestCodec.ReadRestoreInline(ref reader);
                DriveRequestCodec.WriteRestoreInline(frame, key, data, shard.Span);
            }),
        ["set-bucket-gate"] = (
            (frame, random) => DriveRequestCodec.WriteGate(
                frame, new BucketGate(new BucketId(random.NextUInt64()), random.NextUInt64(), random.Chance(0.5))),
            (ref reader, frame) => DriveRequestCodec.WriteGate(frame, DriveRequestCodec.ReadGate(ref reader))),
        ["list-missed"] = (
            (frame, random) => DriveRequestCodec.WriteListMissed(
                frame, Drive(random), random.Chance(0.5) ? Key(random) : null, random.Next(10_000)),
            (ref reader, frame) =>
            {
                (DriveId missing, RegisterKey? after, int limit) = DriveRequestCodec.ReadListMissed(ref reader);
                DriveRequestCodec.WriteListMissed(frame, missing, after, limit);
            }),
        ["missed"] = (
            (frame, random) => DriveRequestCodec.WriteMissed(frame, Some(random, 4, Missed)),
            (ref reader, frame) => DriveRequestCodec.WriteMissed(frame, DriveRequestCodec.ReadMissed(ref reader))),
        ["noted-commits"] = (
            (frame, random) => DriveRequestCodec.WriteNotedCommits(
                frame, Some(random, 4, random => Commit(random) with { Noted = Kind(random) })),
            (ref reader, frame) => DriveRequestCodec.WriteNotedCommits(frame, DriveRequestCodec.ReadNotedCommits(ref reader))),
        ["list-notes"] = (
            (frame, random) => DriveRequestCodec.WriteListNotes(frame, Ballot(random), random.Next(10_000)),
            (ref reader, frame) =>
            {
                (Ballot after, int limit) = DriveRequestCodec.ReadListNotes(ref reader);
                DriveRequestCodec.WriteListNotes(frame, after, limit);
            }),
        ["notes"] = (
            (frame, random) => DriveRequestCodec.WriteNotes(frame, Some(random, 4, Note), ProtocolRange.WithIntegrity),
            (ref reader, frame) =>
                DriveRequestCodec.WriteNotes(frame, DriveRequestCodec.ReadNotes(ref reader), ProtocolRange.WithIntegrity)),
        ["clear-notes"] = (
            (frame, random) => DriveRequestCodec.WriteClearNotes(frame, Some(random, 4, Ballot)),
            (ref reader, frame) => DriveRequestCodec.WriteClearNotes(frame, DriveRequestCodec.ReadClearNotes(ref reader))),
        ["answer-accept"] = (
            (frame, random) => DriveReplyCodec.WriteAccept(frame, new AcceptReply(
                random.Chance(0.5), random.Chance(0.5), Ballot(random), random.Chance(0.5))),
            (ref reader, frame) => DriveReplyCodec.WriteAccept(frame, DriveReplyCodec.ReadAccept(ref reader))),
        ["answer-commits"] = (
            (frame, random) => DriveReplyCodec.WriteFaults(frame, Some(random, 4, Fault)),
            (ref reader, frame) => DriveReplyCodec.WriteFaults(frame, DriveReplyCodec.ReadFaults(ref reader))),
        ["answer-prepare"] = (
            (frame, random) => DriveReplyCodec.WritePrepare(frame, new PrepareReply(
                random.Chance(0.5), Ballot(random), random.Chance(0.7) ? View(random) : null)),
            (ref reader, frame) => DriveReplyCodec.WritePrepare(frame, DriveReplyCodec.ReadPrepare(ref reader))),
        ["answer-read"] = (
            (frame, random) => DriveReplyCodec.WriteView(frame, View(random)),
            (ref reader, frame) => DriveReplyCodec.WriteView(frame, DriveReplyCodec.ReadView(ref reader))),
        ["answer-list"] = (
            (frame, random) => DriveReplyCodec.WriteList(frame, new ListReply(
                random.Chance(0.5), Some(random, 5, Row), random.Chance(0.5)) { Floor = Ballot(random) }),
            (ref reader, frame) => DriveReplyCodec.WriteList(frame, DriveReplyCodec.ReadList(ref reader))),
        ["answer-stat"] = (
            (frame, random) => DriveReplyCodec.WriteUsage(frame, new DriveUsage(
                random.NextInt64(long.MaxValue), random.NextInt64(long.MaxValue))),
            (ref reader, frame) => DriveReplyCodec.WriteUsage(frame, DriveReplyCodec.ReadUsage(ref reader))),
        ["states"] = (
            (frame, random) => DriveReplyCodec.WriteStates(frame, Some(random, 4, State)),
            (ref reader, frame) => DriveReplyCodec.WriteStates(frame, DriveReplyCodec.ReadStates(ref reader))),
    };

    public static IEnumerable<string> Names => Messages.Keys;

    /// <summary>The first version of the messages that has it.</summary>
    public static byte VersionOf(string name) => name switch
    {
        "commits" or "answer-commits" => 2,
        "list-some" or "list-bucket-gates" => 3,
        "noted-commits" or "list-notes" or "notes" or "clear-notes" => ProtocolRange.WithChanges,
        _ => 1,
    };

    public static byte[] Write(string name, SimRandom random)
    {
        using Frame frame = Frame.Rent(FrameKind.Request);
        Messages[name].Write(frame, random);
        return frame.Payload.ToArray();
    }

    /// <summary>Reads and writes what was read.</summary>
    /// <exception cref="MessageFormatException">Not such a message.</exception>
    public static byte[] Rewrite(string name, ReadOnlyMemory<byte> message)
    {
        using Frame frame = Frame.Rent(FrameKind.Request);
        ByteReader reader = MessageFormat.Reader(message);
        Messages[name].Rewrite(ref reader, frame);
        reader.End();
        return frame.Payload.ToArray();
    }

    public static AcceptRequest Accept(SimRandom random)
    {
        RegisterEntry entry = Entry(random);
        bool hasInline = entry.Data.Count > 0 && random.Chance(0.7);
        return new AcceptRequest(Key(random), entry, hasInline ? Bytes(random, 300) : default, hasInline);
    }

    private static ListRequest List(SimRandom random) => new()
    {
        Space = RegisterSpace.Objects,
        Bucket = new BucketId(random.NextUInt64()),
        Prefix = Bytes(random, 10),
        From = Bytes(random, 10),
        Delimiter = Bytes(random, 2),
        AllVersions = random.Chance(0.5),
        OlderThan = random.Chance(0.5) ? Ballot(random) : null,
        OnlyIfClosed = random.Chance(0.5),
        Limit = random.Between(1, 10_000),
    };

    private static RegisterView View(SimRandom random)
    {
        bool hasInline = random.Chance(0.5);
        return new RegisterView(
            random.Chance(0.5), Ballot(random), Some(random, 3, Entry), hasInline ? Bytes(random, 300) : default, hasInline)
        {
            Floor = Ballot(random),
        };
    }

    private static RegisterEntry Entry(SimRandom random)
    {
        Ballot birth = Ballot(random);
        return new RegisterEntry
        {
            Slot = random.Pick<VersionId>([VersionId.Null, new VersionId(birth), Slot(random)]),
            Birth = birth,
            Ballot = random.Chance(0.5) ? birth : Ballot(random),
            IsCommitted = random.Chance(0.5),
            IsRemoved = random.Chance(0.5),
            ShardIndex = (byte)random.Next(256),
            Body = Bytes(random, 100),
            Data = Some(random, 3, Data),
        };
    }

    private static ListRow Row(SimRandom random) => new(Bytes(random, 20), Some(random, 3, Entry), random.Chance(0.5))
    {
        Floor = Ballot(random),
    };

    private static CommitRequest Commit(SimRandom random) =>
        new(Key(random), Slot(random), Ballot(random), Some(random, 3, Drive));

    // The kinds of version 9, from which the golden messages were drawn.
    private static ChangeKind Kind(SimRandom random) => random.Pick(Enum.GetValues<ChangeKind>()[..(int)ChangeKind.Amendment]);

    private static ChangeNote Note(SimRandom random) =>
        new(Key(random), new VersionId(Ballot(random)), Ballot(random), Kind(random));

    private static DriveFault Fault(SimRandom random) => random.Pick(Enum.GetValues<DriveFault>());

    private static MissedWrite Missed(SimRandom random) => new(Drive(random), Key(random), Slot(random), Ballot(random));

    private static ToldState State(SimRandom random) => new(Drive(random), (DriveState)random.Next(4));

    private static RegisterKey Key(SimRandom random) =>
        RegisterKey.Of(RegisterSpace.Objects, new BucketId(random.NextUInt64()), Bytes(random, 30));

    private static VersionId? OptionalSlot(SimRandom random) => random.Chance(0.5) ? Slot(random) : null;

    private static VersionId Slot(SimRandom random) => random.Chance(0.3) ? VersionId.Null : new VersionId(Ballot(random));

    private static Ballot Ballot(SimRandom random) => new(random.NextUInt64(), random.NextUInt64());

    private static DataId Data(SimRandom random) => new(random.NextUInt64(), random.NextUInt64());

    private static DriveId Drive(SimRandom random)
    {
        byte[] bytes = new byte[16];
        random.Fill(bytes);
        return new DriveId(new Guid(bytes));
    }

    private static byte[] Bytes(SimRandom random, int most)
    {
        byte[] bytes = new byte[random.Next(most + 1)];
        random.Fill(bytes);
        return bytes;
    }

    private static T[] Some<T>(SimRandom random, int most, Func<SimRandom, T> make) =>
        [.. Enumerable.Range(0, random.Next(most + 1)).Select(_ => make(random))];
}
