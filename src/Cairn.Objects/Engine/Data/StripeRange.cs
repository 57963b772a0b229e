using System.Buffers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// One step in reading a range of a piece: the stripes that are read together, and the shards and columns needed from
/// them.
/// </summary>
/// <remarks>
/// A column is a byte offset that is the same in every shard. A range inside one chunk needs only those columns of one
/// shard. A range inside one stripe needs only the shards that it touches.
/// </remarks>
internal readonly record struct StripeRange
{
    private readonly StripeGeometry _geometry;
    private readonly long _offset;
    private readonly long _end;
    private readonly long _firstStripe;
    private readonly int _stripes;

    private StripeRange(StripeGeometry geometry, long offset, long end, long firstStripe, int stripes)
    {
        _geometry = geometry;
        _offset = offset;
        _end = end;
        _firstStripe = firstStripe;
        _stripes = stripes;
        if (stripes == 0)
        {
            return;
        }

        long lastStripe = firstStripe + stripes - 1;
        ColumnOffset = firstStripe * StripeGeometry.ChunkSize;
        ColumnLength = ((stripes - 1) * StripeGeometry.ChunkSize) + geometry.ChunkLengthOf(lastStripe);
        Shards = PositionSet.First(geometry.DataShards);
        if (stripes > 1)
        {
            return;
        }

        // Offsets within the stripe.
        int chunk = ColumnLength;
        long stripeStart = firstStripe * geometry.StripeSize;
        int from = (int)Math.Max(0, offset - stripeStart);
        int to = (int)Math.Min(geometry.PayloadOf(firstStripe), end - stripeStart);
        int firstShard = from / chunk;
        int lastShard = (to - 1) / chunk;
        Shards = PositionSet.First(lastShard + 1) - PositionSet.First(firstShard);
        if (firstShard == lastShard)
        {
            ColumnOffset += from % chunk;
            ColumnLength = to - from;
        }
    }

    public bool IsEmpty => _stripes == 0;

    public int StripeCount => _stripes;

    /// <summary>The offset in the piece behind the last byte that this step delivers.</summary>
    public long End => Math.Min(_end, (_firstStripe + _stripes) * _geometry.StripeSize);

    /// <summary>The offset of the first column in each shard.</summary>
    public long ColumnOffset { get; private init; }

    public int ColumnLength { get; private init; }

    /// <summary>Data shards that are needed.</summary>
    public PositionSet Shards { get; private init; }

    /// <summary>The first stripes of a range of the piece, up to the limit.</summary>
    public static StripeRange First(StripeGeometry geometry, long offset, long length, int limit)
    {
        // A range that begins within a stripe may need only a few bytes of it.
        int stripes = offset % geometry.StripeSize == 0 ? (int)Math.Clamp(length / geometry.StripeSize, 1, limit) : 1;
        return new(geometry, offset, offset + length, offset / geometry.StripeSize, length == 0 ? 0 : stripes);
    }

    /// <summary>The stripes that follow, up to the limit.</summary>
    public StripeRange Next(int limit)
    {
        long first = _firstStripe + _stripes;
        long last = (_end - 1) / _geometry.StripeSize;
        return new StripeRange(_geometry, _offset, _end, first, (int)Math.Clamp(last - first + 1, 0, limit));
    }

    /// <summary>Writes the payload of some stripes of the range, in order.</summary>
    /// <param name="run">The shards that were read for this range.</param>
    /// <param name="stripes">The stripes to write, where 0 is the first stripe of this range.</param>
    /// <param name="destination">Receives the payload.</param>
    /// <param name="opening">Decrypts the payload. It is null if the payload is not encrypted.</param>
    public void CopyTo(StripeRun run, Range stripes, IBufferWriter<byte> destination, PieceOpening? opening)
    {
        (int first, int count) = stripes.GetOffsetAndLength(_stripes);
        for (long stripe = _firstStripe + first; stripe < _firstStripe + first + count; stripe++)
        {
            int chunk = _geometry.ChunkLengthOf(stripe);
            foreach (int shard in Shards)
            {
                long chunkStart = (stripe * _geometry.StripeSize) + ((long)shard * chunk);
                long from = Math.Max(_offset, chunkStart);
                long to = Math.Min(_end, Math.Min(chunkStart + chunk, _geometry.Size));
                if (from >= to)
                {
                    continue;
                }

                int column = (int)((stripe * StripeGeometry.ChunkSize) + (from - chunkStart) - ColumnOffset);
                run.AppendTo(destination, shard, column, (int)(to - from), opening);
            }
        }
    }
}
