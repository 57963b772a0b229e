using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.Transport;

/// <summary>The first message of the handshake, which the connecting node sends.</summary>
/// <remarks>
/// Every release must be able to read it. New fields are therefore only appended, and a reader ignores whatever follows
/// the fields that it knows.
/// </remarks>
/// <param name="Sender">The connecting node and the versions that it supports.</param>
/// <param name="Lane">Which of the link's connections this is.</param>
/// <param name="Number">
/// Increases with each connection of the lane. The newest connection fences all earlier ones, so that no call that was
/// sent over an earlier one can still start.
/// </param>
internal sealed record Hello(NodeIdentity Sender, LinkLane Lane, ulong Number)
{
    private const int MaxNameBytes = 512;

    /// <summary>
    /// The name of the intended node, or null for any node. It is checked because an address may have passed to another
    /// node.
    /// </summary>
    public string? Wanted { get; init; }

    public Frame Encode()
    {
        Frame frame = Frame.Rent(FrameKind.Hello, 64);
        ByteWriter writer = new(frame);
        WriteSender(frame, Sender);
        writer.Byte((byte)Lane);
        writer.Number64(Number);
        if (Wanted is not null)
        {
            writer.Text(Wanted);
        }

        return frame;
    }

    /// <exception cref="MessageFormatException">The frame is not a valid hello.</exception>
    public static Hello Decode(Frame frame)
    {
        ByteReader reader = Expect(frame, FrameKind.Hello);
        return new Hello(ReadSender(ref reader), (LinkLane)reader.Byte(), reader.Number64())
        {
            Wanted = reader.Remaining > 0 ? reader.Text(MaxNameBytes) : null,
        };
    }

    /// <summary>Encodes the response to a hello, with the responding node and the version to use.</summary>
    public static Frame EncodeWelcome(NodeIdentity sender, byte version)
    {
        Frame frame = Frame.Rent(FrameKind.Welcome, 64);
        ByteWriter writer = new(frame);
        WriteSender(frame, sender);
        writer.Byte(version);
        return frame;
    }

    /// <exception cref="MessageFormatException">The frame is not a valid welcome.</exception>
    public static (NodeIdentity Sender, byte Version) DecodeWelcome(Frame frame)
    {
        ByteReader reader = Expect(frame, FrameKind.Welcome);
        return (ReadSender(ref reader), reader.Byte());
    }

    public static Frame EncodeRefusal(string reason)
    {
        Frame frame = Frame.Rent(FrameKind.Refusal, 256);
        new ByteWriter(frame).Text(reason);
        return frame;
    }

    public static string DecodeRefusal(Frame frame)
    {
        ByteReader reader = Expect(frame, FrameKind.Refusal);
        return reader.Text(4 * MaxNameBytes);
    }

    private static ByteReader Expect(Frame frame, FrameKind kind) => frame.Kind == kind
        ? MessageFormat.Reader(frame.Payload)
        : throw new MessageFormatException($"Received a frame of kind {(byte)frame.Kind} instead of {kind}.");

    private static void WriteSender(Frame frame, NodeIdentity sender)
    {
        ByteWriter writer = new(frame);
        writer.Byte(sender.Versions.Oldest);
        writer.Byte(sender.Versions.Newest);
        writer.LittleEndian64(sender.Instance);
        writer.Text(sender.Name);
    }

    private static NodeIdentity ReadSender(ref ByteReader reader)
    {
        ProtocolRange versions = new(reader.Byte(), reader.Byte());
        ulong instance = reader.LittleEndian64();
        return new NodeIdentity(reader.Text(MaxNameBytes), instance, versions);
    }
}
