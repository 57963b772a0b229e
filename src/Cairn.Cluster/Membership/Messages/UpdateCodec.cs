using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership.Messages;

/// <summary>Encodes and decodes updates. docs/formats/membership.md shows the layout.</summary>
internal static class UpdateCodec
{
    /// <summary>The maximum size of an update in bytes.</summary>
    public const int MaxBytes =
        (2 * NodeId.Size) + 64 + (4 * (1 + MembershipLimits.MaxTextBytes))
        + (MembershipLimits.MaxAccusers * NodeId.Size) + MembershipLimits.MaxMetadataBytes;

    // This is over a century. A correct sender never exceeds it, and arithmetic with it cannot overflow.
    private const ulong MaxAgeSeconds = uint.MaxValue;

    public static void Write(ref ByteWriter writer, MemberUpdate update)
    {
        MemberRecord record = update.Record;
        writer.Node(record.Id);
        writer.BigEndian64(record.Run);
        writer.Number64(record.Incarnation);
        writer.Byte((byte)record.State);
        writer.Byte(record.Protocol);
        writer.ShortText(record.Address);
        writer.ShortText(record.PublicAddress);
        writer.ShortText(record.Zone);
        writer.ShortText(record.ProgramVersion);
        writer.Bytes(record.Metadata.Span);
        writer.Byte((byte)update.Liveness);
        writer.Number64(Math.Min((ulong)update.Age.TotalSeconds, MaxAgeSeconds));
        writer.Byte((byte)update.Accusers.Count);
        foreach (NodeId accuser in update.Accusers)
        {
            writer.Node(accuser);
        }
    }

    /// <summary>Reads one update. The result is meaningless if the reader has failed afterwards.</summary>
    public static MemberUpdate Read(ref ByteReader reader)
    {
        var record = new MemberRecord
        {
            Id = reader.Node(),
            Run = reader.BigEndian64(),
            Incarnation = reader.Number64(MembershipLimits.MaxIncarnation),
            State = (NodeState)reader.Byte(),
            Protocol = reader.Byte(),
            Address = reader.ShortText(),
            PublicAddress = reader.ShortText(),
            Zone = reader.ShortText(),
            ProgramVersion = reader.ShortText(),
            Metadata = reader.Raw((int)reader.Number64(MembershipLimits.MaxMetadataBytes)).ToArray(),
        };
        var liveness = (Liveness)reader.Byte();
        TimeSpan age = TimeSpan.FromSeconds((long)reader.Number64(MaxAgeSeconds));
        int accusers = reader.Byte();
        if (record.Id == default
            || record.Address.Length == 0
            || record.Incarnation == 0
            || record.Protocol < MessageCodec.OldestVersion
            || record.State is < NodeState.Starting or > NodeState.Leaving
            || liveness > Liveness.Failed
            || (liveness != Liveness.Alive && record.State == NodeState.Leaving)
            || accusers > MembershipLimits.MaxAccusers)
        {
            reader.Fail("an update has an invalid field");
            accusers = 0;
        }

        var names = new NodeId[accusers];
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = reader.Node();
        }

        return new MemberUpdate(record, liveness, names, age);
    }
}
