using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>Encodes and decodes the responses of a drive: a fault code, the drive's state and, on success, the result.</summary>
/// <remarks>Decoded byte fields are slices of the response.</remarks>
internal static class DriveReplyCodec
{
    /// <summary>The header has one byte for the fault and one for the drive's state.</summary>
    public const int HeaderSize = 2;

    private const byte IsAccepted = 1;
    private const byte IsVoting = 2;
    private const byte IsBucketClosed = 4;

    // A row has at least the length of the name, the number of entries, the truncation flag and the floor.
    private const int MinRowSize = 3 + Ballot.Size;

    public static void WriteHeader(Frame frame, DriveFault fault, DriveState state)
    {
        ByteWriter writer = new(frame);
        writer.Byte((byte)fault);
        writer.Byte((byte)state);
    }

    public static (DriveFault Fault, DriveState State) ReadHeader(ref ByteReader reader) =>
        (FaultOf(reader.Byte()), StateOf(reader.Byte()));

    public static void WriteAccept(Frame frame, AcceptReply reply)
    {
        ByteWriter writer = new(frame);
        int flags = (reply.IsAccepted ? IsAccepted : 0) | (reply.IsVoting ? IsVoting : 0)
            | (reply.IsBucketClosed ? IsBucketClosed : 0);
        writer.Byte((byte)flags);
        writer.Ballot(reply.Highest);
    }

    public static AcceptReply ReadAccept(ref ByteReader reader)
    {
        byte flags = reader.Byte();
        return new AcceptReply(
            (flags & IsAccepted) != 0, (flags & IsVoting) != 0, reader.Ballot(), (flags & IsBucketClosed) != 0);
    }

    public static void WriteFaults(Frame frame, DriveFault[] faults)
    {
        ByteWriter writer = new(frame);
        writer.Number(faults.Length);
        foreach (DriveFault fault in faults)
        {
            writer.Byte((byte)fault);
        }
    }

    public static DriveFault[] ReadFaults(ref ByteReader reader)
    {
        DriveFault[] faults = new DriveFault[reader.Count()];
        for (int i = 0; i < faults.Length; i++)
        {
            faults[i] = FaultOf(reader.Byte());
        }

        return faults;
    }

    public static void WritePrepare(Frame frame, PrepareReply reply)
    {
        ByteWriter writer = new(frame);
        writer.Flag(reply.IsPromised);
        writer.Ballot(reply.Highest);
        writer.Flag(reply.View is not null);
        if (reply.View is { } view)
        {
            WriteView(frame, view);
        }
    }

    public static PrepareReply ReadPrepare(ref ByteReader reader) =>
        new(reader.Flag(), reader.Ballot(), reader.Flag() ? ReadView(ref reader) : null);

    public static void WriteView(Frame frame, RegisterView view)
    {
        ByteWriter writer = new(frame);
        writer.Flag(view.IsVoting);
        writer.Ballot(view.Promised);
        writer.Ballot(view.Floor);
        writer.Entries(view.Entries);
        writer.Flag(view.HasInline);
        if (view.HasInline)
        {
            writer.Bytes(view.Inline.Span);
        }
    }

    public static RegisterView ReadView(ref ByteReader reader)
    {
        bool isVoting = reader.Flag();
        Ballot promised = reader.Ballot();
        Ballot floor = reader.Ballot();
        RegisterEntry[] entries = reader.Entries();
        bool hasInline = reader.Flag();
        return new RegisterView(isVoting, promised, entries, hasInline ? reader.BytesMemory() : default, hasInline)
        {
            Floor = floor,
        };
    }

    public static void WriteList(Frame frame, ListReply reply)
    {
        ByteWriter writer = new(frame);
        writer.Flag(reply.IsVoting);
        writer.Flag(reply.IsEnd);
        writer.Number(reply.Rows.Count);
        foreach (ListRow row in reply.Rows)
        {
            writer.Bytes(row.Name.Span);
            writer.Entries(row.Entries);
            writer.Flag(row.IsCut);
            writer.Ballot(row.Floor);
        }

        writer.Ballot(reply.Floor);
    }

    public static ListReply ReadList(ref ByteReader reader)
    {
        bool isVoting = reader.Flag();
        bool isEnd = reader.Flag();
        ListRow[] rows = new ListRow[reader.Count(MinRowSize)];
        for (int i = 0; i < rows.Length; i++)
        {
            rows[i] = new ListRow(reader.BytesMemory(), reader.Entries(), reader.Flag()) { Floor = reader.Ballot() };
        }

        return new ListReply(isVoting, rows, isEnd) { Floor = reader.Ballot() };
    }

    public static void WriteUsage(Frame frame, DriveUsage usage)
    {
        ByteWriter writer = new(frame);
        writer.Number(usage.TotalBytes);

        // The message has no field for inodes. A drive without free inodes cannot store anything, so it reports no free
        // space, which every release understands as a full drive.
        writer.Number(usage.IsOutOfInodes ? 0 : usage.FreeBytes);
    }

    /// <summary>Appends the location. It needs ProtocolRange.WithRecovery.</summary>
    public static void WriteLocatedUsage(Frame frame, DriveUsage usage)
    {
        WriteUsage(frame, usage);
        ByteWriter writer = new(frame);
        usage.Location?.Write(ref writer);
    }

    public static DriveUsage ReadUsage(ref ByteReader reader) => new(reader.Number(), reader.Number())
    {
        Location = reader.IsAtEnd ? null : DriveLocation.Read(ref reader),
    };

    public static void WriteStates(Frame frame, IReadOnlyList<ToldState> states)
    {
        ByteWriter writer = new(frame);
        writer.Number(states.Count);
        foreach (ToldState told in states)
        {
            writer.Drive(told.Drive);
            writer.Byte((byte)told.State);
        }
    }

    public static ToldState[] ReadStates(ref ByteReader reader)
    {
        ToldState[] states = new ToldState[reader.Count(17)];
        for (int i = 0; i < states.Length; i++)
        {
            DriveId drive = reader.Drive();
            states[i] = new ToldState(drive, StateOf(reader.Byte()));
        }

        return states;
    }

    /// <summary>Writes the flags that follow the states from wire version 24 on.</summary>
    public static void WriteKeepingUp(Frame frame, IReadOnlyList<ToldState> states)
    {
        ByteWriter writer = new(frame);
        foreach (ToldState told in states)
        {
            writer.Flag(told.IsKeepingUp);
        }
    }

    /// <summary>Adds those flags to the states, if the message has them.</summary>
    public static void ReadKeepingUp(ref ByteReader reader, ToldState[] states)
    {
        for (int i = 0; i < states.Length && !reader.IsAtEnd; i++)
        {
            states[i] = states[i] with { IsKeepingUp = reader.Flag() };
        }
    }

    // A newer release may send values that this one does not know. They are mapped to the nearest safe value.
    private static DriveFault FaultOf(byte value) => value <= (byte)DriveFault.Fenced ? (DriveFault)value : DriveFault.Io;

    private static DriveState StateOf(byte value) =>
        value <= (byte)DriveState.Poisoned ? (DriveState)value : DriveState.Offline;
}
