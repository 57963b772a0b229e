using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>The label of a shard at the end of a message. An older node neither sends nor accepts it.</summary>
internal static class ShardLabelFields
{
    public static void WriteLabel(Frame frame, ShardLabel? label, byte version)
    {
        if (version >= ProtocolRange.WithIntegrity)
        {
            Span<byte> encoded = stackalloc byte[ShardLabel.Size];
            ShardLabel.Write(label, encoded);
            new ByteWriter(frame).Raw(encoded);
        }
    }

    public static ShardLabel? ReadLabel(ref ByteReader reader) =>
        reader.IsAtEnd ? null : ShardLabel.Read(reader.Raw(ShardLabel.Size));

    public static void WriteOpened(Frame frame, IShardReader shard, byte version)
    {
        new ByteWriter(frame).Number(shard.Length);
        WriteLabel(frame, shard.Label, version);
        if (version >= ProtocolRange.WithIntegrity)
        {
            new ByteWriter(frame).Flag(shard.IsProven);
        }
    }

    public static (long Length, ShardLabel? Label, bool IsProven) ReadOpened(ref ByteReader reader) =>
        (reader.Number(), ReadLabel(ref reader), !reader.IsAtEnd && reader.Flag());
}
