using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Fetches the inline shards that the first round of a read did not bring.</summary>
/// <remarks>
/// Purpose: the first round asks only for the shards of a small piece (SmallPieces). A larger inline piece needs more, and
/// one further round is much cheaper than holding, opening and reading its shards like files.
/// Failure: the value is already certain. If shards are still missing, the reader of the data fetches them.
/// </remarks>
internal static class InlineReads
{
    /// <param name="engine">The store's engine.</param>
    /// <param name="key">The register.</param>
    /// <param name="first">The first round.</param>
    /// <param name="agreed">The state on which all drives of that round agree.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static ValueTask<ResolvedRegister> CompleteAsync(
        StoreEngine engine, RegisterKey key, ReadRound first, ResolvedRegister agreed, CancellationToken cancellationToken)
    {
        Partition partition = first.Partition;
        if (agreed.Current is not { InlineShards.Count: > 0 } value
            || SmallPieces.GetDataShards(partition.Layout) == partition.Layout.Standard.DataShards)
        {
            return new(agreed);
        }

        int missing = engine.PiecesOf(key, value.Body, value.Data)[0].Code.DataShards;
        for (int shard = 0; shard < value.InlineShards.Count; shard++)
        {
            missing -= value.InlineShards[shard] is null ? 0 : 1;
        }

        return missing > 0 ? FetchAsync(first, agreed, missing, cancellationToken) : new(agreed);
    }

    private static async ValueTask<ResolvedRegister> FetchAsync(
        ReadRound first, ResolvedRegister agreed, int missing, CancellationToken cancellationToken)
    {
        RegisterValue value = agreed.Current!;
        ReadOnlyMemory<byte>?[] shards = [.. value.InlineShards];
        PositionSet candidates = first.Partition.Reachable() - first.Asked;
        if (candidates.Count < missing)
        {
            return agreed;
        }

        PositionSet nearest = first.Partition.NearestOf(candidates, missing);
        ReadRound round = first.Again(missing);
        round.Start(nearest, candidates - nearest);
        await round.WaitAsync(cancellationToken);
        foreach (int position in round.Answered)
        {
            // The drive may have moved on to a later value, whose shard must not be mixed in.
            if (round.Replies[position] is { IsOk: true, Value: { HasInline: true, Entries: [var entry] } view }
                && entry.Slot == value.Slot
                && entry.Ballot == value.Ballot
                && entry.ShardIndex == position)
            {
                shards[position] = view.Inline;
            }
        }

        value = value with { InlineShards = shards };
        return new ResolvedRegister(value, agreed.Slot is null ? null : value);
    }
}
