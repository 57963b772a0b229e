using System.Buffers;
using System.Security.Cryptography;
using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Drives.Marks;
using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Formation;

/// <summary>The facts that show in which copy of a store a node has run.</summary>
/// <param name="LayoutHash">The SHA-256 of the layout that the node has accepted, or empty if there is none.</param>
/// <param name="Testimonies">The testimonies of its open drives.</param>
internal sealed record NodeHistory(string LayoutHash, IReadOnlyList<Testimony> Testimonies)
{
    public static NodeHistory Of(AcceptorState? vote, IEnumerable<DriveBay> bays) => new(
        vote?.Document.Version > 0 ? Convert.ToHexString(SHA256.HashData(vote.Document.Content.Span)) : "",
        [.. bays.Select(bay => bay.Drive?.Marks.Testify()).OfType<Testimony>()]);

    /// <exception cref="MessageFormatException">The message is not a history.</exception>
    public static NodeHistory Decode(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        NodeHistory history = new(reader.Text(), Testimony.ReadList(ref reader));
        reader.End();
        return history;
    }

    public byte[] Encode()
    {
        ArrayBufferWriter<byte> output = new();
        ByteWriter writer = new(output);
        writer.Text(LayoutHash);
        Testimony.WriteList(ref writer, Testimonies);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Whether the nodes have run in different copies of the store, and hold different layouts.</summary>
    public bool IsForeignTo(NodeHistory other) =>
        LayoutHash != other.LayoutHash && LayoutHash.Length > 0 && other.LayoutHash.Length > 0 && HasForkedFrom(other);

    public bool HasForkedFrom(NodeHistory other) =>
        Testimonies.Any(drive => other.Testimonies.Any(drive.HasForkedFrom));
}
