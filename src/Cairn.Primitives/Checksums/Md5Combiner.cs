namespace Cairn.Primitives.Checksums;

/// <summary>Lets concurrent MD5 streams share the lanes of one core.</summary>
public sealed class Md5Combiner() : HashCombiner(Md5Lanes.LaneCount)
{
    private protected override BlockHash CreateMessage() => new Md5();

    private protected override void Hash(ReadOnlySpan<HashStream> streams)
    {
        Lanes<Md5> messageLanes = default;
        Lanes<ReadOnlyMemory<byte>> pieceLanes = default;
        Span<Md5> messages = messageLanes;
        Span<ReadOnlyMemory<byte>> pieces = pieceLanes;
        for (int lane = 0; lane < streams.Length; lane++)
        {
            messages[lane] = (Md5)streams[lane].Message;
            pieces[lane] = streams[lane].Piece;
        }

        Md5Lanes.Append(messages[..streams.Length], pieces[..streams.Length]);
    }
}
