namespace Cairn.Primitives.Checksums;

/// <summary>Lets concurrent MD5 streams share the lanes of a core.</summary>
public sealed class Md5Combiner() : HashCombiner(Md5Lanes.LaneCount)
{
    private protected override BlockHash CreateMessage() => new Md5();

    private protected override void Hash(ReadOnlySpan<HashStream> streams)
    {
        Lanes<Md5> messages = default;
        Lanes<ReadOnlyMemory<byte>> pieces = default;
        Gather<Md5>(streams, messages, pieces);
        Md5Lanes.Append(messages[..streams.Length], pieces[..streams.Length]);
    }
}
