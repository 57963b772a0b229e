using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Checks;

/// <summary>Examines one piece. If its shards contradict each other, this finds out which of them are wrong.</summary>
/// <remarks>
/// Steps: (1) Decode the piece from its first k shards, and compare the others with the result. (2) If they differ, try
/// other sets of k shards until the record confirms the content. (3) If the record cannot confirm anything, trust a
/// majority that no other content can reach.
/// Invariant: it only reads. Each attempt reads all shards once.
/// See: docs/design/integrity.md.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="partition">The drives.</param>
/// <param name="piece">The piece.</param>
/// <param name="createDigest">Starts to judge the content. It is null if this node cannot do that.</param>
internal sealed class WrongShardSearch(StoreEngine engine, Partition partition, DataPiece piece, Func<PieceDigest>? createDigest)
{
    // Another store's ETag may be an MD5 that contradicts the majority. This many attempts suffice for one wrong shard.
    private const int MaxAttemptsWithMajority = 16;

    /// <returns>ForeignETag stands for every piece whose shards agree, but whose content is not confirmed.</returns>
    public async ValueTask<PieceFinding> RunAsync(int maxAttempts, CancellationToken cancellationToken)
    {
        // (1)
        (ShardComparison shards, ContentVerdict verdict) = await AttemptAsync(default, cancellationToken);
        if (verdict == ContentVerdict.Unreadable || shards.Differing.IsEmpty)
        {
            return new PieceFinding(verdict);
        }

        // (2)
        ContentVerdict found = verdict == ContentVerdict.WrongContent ? verdict : ContentVerdict.WrongShards;
        Queue<PositionSet> candidates = new(ListCandidates(shards.Read));
        List<PositionSet> attempts = [];
        PositionSet majority = default;
        while (verdict != ContentVerdict.Intact || shards.HasWrongPadding)
        {
            attempts.Add(shards.Agreeing);
            majority = verdict == ContentVerdict.ForeignETag && HasMajority(shards) ? shards.Differing : majority;
            int limit = majority.IsEmpty ? maxAttempts : createDigest is null ? 0 : Math.Min(maxAttempts, MaxAttemptsWithMajority);
            if (attempts.Count >= limit || TakeNext(candidates, attempts) is not { } sources)
            {
                return new PieceFinding(found, majority); // (3)
            }

            (shards, verdict) = await AttemptAsync(sources, cancellationToken);
        }

        return new PieceFinding(found, shards.Differing);
    }

    // Shards that agreed in an earlier attempt would give the same content again.
    private static PositionSet? TakeNext(Queue<PositionSet> candidates, List<PositionSet> attempts)
    {
        while (candidates.TryDequeue(out PositionSet sources))
        {
            if (!attempts.Exists(agreeing => (sources - agreeing).IsEmpty))
            {
                return sources;
            }
        }

        return null;
    }

    // Few wrong shards are likelier than many, so the sets that are most like the first one come first.
    private IEnumerable<PositionSet> ListCandidates(PositionSet readable)
    {
        PositionSet[] sets =
        [
            .. Enumerable.Range(0, 1 << partition.Width)
                .Select(bits => new PositionSet((uint)bits))
                .Where(set => set.Count == piece.Code.DataShards && (set - readable).IsEmpty),
        ];
        return sets.OrderBy(set => (set - sets[0]).Count);
    }

    // Two contents share at most k - 1 shards, so only one can have this many. But a rebuild by an older release may
    // have computed shards from a neighbor's copy. Such a majority contains the copy together with its original.
    private bool HasMajority(ShardComparison shards) =>
        !shards.HasWrongPadding
        && 2 * shards.Agreeing.Count >= shards.Read.Count + piece.Code.DataShards
        && (piece.Code.DataShards == 1
            || !shards.HasCopy(shards.Agreeing, shards.Agreeing)
            || shards.HasCopy(shards.Differing, shards.Agreeing));

    private async ValueTask<(ShardComparison Shards, ContentVerdict Verdict)> AttemptAsync(
        PositionSet sources, CancellationToken cancellationToken)
    {
        using PieceDigest? digest = createDigest?.Invoke();
        await using ShardComparison shards = new(partition, piece) { Preferred = sources };
        bool isRead = await shards.RunAsync(bytes => digest?.Append(bytes), engine.Pace, cancellationToken);
        return (shards, isRead ? digest?.Judge() ?? ContentVerdict.ForeignETag : ContentVerdict.Unreadable);
    }
}
