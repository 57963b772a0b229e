using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.Transport;

/// <summary>Starts the decoding of a message from another node or site.</summary>
public static class MessageFormat
{
    /// <summary>Creates a reader that throws <see cref="MessageFormatException"/> if the payload is malformed.</summary>
    public static ByteReader Reader(ReadOnlyMemory<byte> payload) =>
        new(payload, static reason => new MessageFormatException($"A message is malformed: {reason}."));
}
