using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership.Messages;

/// <summary>Encodes and decodes messages. docs/formats/membership.md shows the layout.</summary>
/// <remarks>
/// Invariant: a message has exactly one encoding, so a decoded message encodes to the same bytes.
/// There is only one format so far. For rolling upgrades, each member's record states the highest format that it reads,
/// so that a node can write to it in the highest format that both understand.
/// </remarks>
internal static class MessageCodec
{
    /// <summary>The format that this program writes.</summary>
    public const byte Version = 1;

    /// <summary>The oldest format that this program reads.</summary>
    public const byte OldestVersion = 1;

    /// <summary>The maximum size of a header in bytes.</summary>
    public const int MaxHeaderBytes = 128 + (4 * NodeId.Size) + (2 * (1 + MembershipLimits.MaxTextBytes));

    // The years 1 to 9999: a DateTimeOffset can hold them, and differences between them do not overflow.
    private const long EarliestMs = -62_135_596_800_000;
    private const long LatestMs = 253_402_300_799_999;

    public static void Write(ref ByteWriter writer, Message message)
    {
        writer.Byte(Version);
        writer.Byte((byte)message.Kind);
        writer.Uuid(message.Cluster);
        writer.Node(message.Sender);
        writer.BigEndian64(message.Run);
        writer.Number64(message.Incarnation);
        writer.ShortText(message.SenderAddress);
        writer.Node(message.Target);
        writer.Number64(message.Sequence);
        writer.BigEndian64(unchecked((ulong)message.WallClockMs));
        if (message.Kind == MessageKind.PingRequest)
        {
            writer.Node(message.Subject);
            writer.ShortText(message.SubjectAddress);
        }
        else if (message.Kind == MessageKind.Sync)
        {
            writer.Byte(message.WantsReply ? (byte)1 : (byte)0);
        }
    }

    /// <summary>Decodes a message. If any part is invalid, the whole message is refused.</summary>
    public static MessageRefusal Decode(ReadOnlySpan<byte> bytes, out Message message, out List<MemberUpdate> updates)
    {
        updates = [];
        message = null!;
        if (bytes.Length > MembershipLimits.MaxMessageBytes)
        {
            return MessageRefusal.Oversized;
        }

        // This reader does not throw, so a flood of invalid datagrams costs no exceptions.
        ByteReader reader = new(bytes, createException: null);
        byte version = reader.Byte();
        if (version is < OldestVersion or > Version)
        {
            return bytes.IsEmpty ? MessageRefusal.Malformed : MessageRefusal.Version;
        }

        message = ReadHeader(ref reader);
        while (!reader.IsAtEnd)
        {
            updates.Add(UpdateCodec.Read(ref reader));
        }

        return reader.HasFailed ? MessageRefusal.Malformed : MessageRefusal.None;
    }

    private static Message ReadHeader(ref ByteReader reader)
    {
        var header = new Message
        {
            Kind = (MessageKind)reader.Byte(),
            Cluster = reader.Uuid(),
            Sender = reader.Node(),
            Run = reader.BigEndian64(),
            Incarnation = reader.Number64(MembershipLimits.MaxIncarnation),
            SenderAddress = reader.ShortText(),
            Target = reader.Node(),
            Sequence = (uint)reader.Number64(uint.MaxValue),
            WallClockMs = unchecked((long)reader.BigEndian64()),
        };
        if (header.Kind is < MessageKind.Ping or > MessageKind.Sync
            || header.Sender == default
            || header.Incarnation == 0
            || header.SenderAddress.Length == 0
            || header.WallClockMs is < EarliestMs or > LatestMs)
        {
            reader.Fail("the header has an invalid field");
        }
        else if (header.Kind == MessageKind.PingRequest)
        {
            header = header with { Subject = reader.Node(), SubjectAddress = reader.ShortText() };
            if (header.Subject == default || header.SubjectAddress.Length == 0)
            {
                reader.Fail("the subject is missing");
            }
        }
        else if (header.Kind == MessageKind.Sync)
        {
            byte flags = reader.Byte();
            header = header with { WantsReply = flags == 1 };
            if (flags > 1)
            {
                reader.Fail("a flag is neither 0 nor 1");
            }
        }

        return header;
    }
}
