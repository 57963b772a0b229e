using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>Gives a drive the values of a slot that it may have lost, while too few drives vote to settle the slot.</summary>
/// <remarks>
/// Steps: (1) judge the values from the highest ballot down, until one is certainly chosen; (2) copy those that may be
/// current, under their own ballots.
/// Invariant: only a value that a drive shows as committed is committed. The others arrive as pending, and the commit
/// protocol settles them once the drives vote again.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="target">The drive that is being restored.</param>
/// <param name="key">The register.</param>
/// <param name="partition">Its partition.</param>
/// <param name="evidence">What the drives may have lost.</param>
/// <param name="tryGuessAsync">Returns whether the restore may go on without proof.</param>
internal sealed class SlotRestore(
    StoreEngine engine,
    DriveHandle target,
    RegisterKey key,
    Partition partition,
    LossEvidence evidence,
    Func<ValueTask<bool>> tryGuessAsync)
{
    private readonly RegisterHealer _healer = new(engine);

    /// <param name="views">All entries of one slot, for each drive that has responded.</param>
    /// <param name="stopping">Ends the restore.</param>
    /// <returns>The outcome, or null if the slot is undecided; and whether the drive's oldest entry is obsolete.</returns>
    public async ValueTask<(HealOutcome? Outcome, bool IsOutdated)> RunAsync(
        IReadOnlyDictionary<DriveHandle, RegisterView> views, CancellationToken stopping)
    {
        IReadOnlyList<RegisterEntry> own = views[target].Entries;
        RegisterEntry? oldest = own.MinBy(entry => entry.Ballot);
        List<RegisterEntry> wanted = [];
        bool isOutdated = false;
        foreach (RegisterEntry entry in views.Values.SelectMany(view => view.Entries)
            .OrderByDescending(entry => (entry.Ballot, entry.IsCommitted))
            .DistinctBy(entry => entry.Ballot))
        {
            // (1)
            PositionSet holders = Find(view => Holds(view.Entries, entry));
            PositionSet purgers = Find(view => view.MayHaveForgotten(entry.Slot, entry.Ballot)) - holders;
            ValueFate fate = entry.IsCommitted ? ValueFate.MayBeCurrent : evidence.Judge(entry.Ballot, holders, purgers);
            if (fate == ValueFate.Unknown && !await tryGuessAsync())
            {
                return (null, false);
            }

            if (fate == ValueFate.Obsolete)
            {
                isOutdated |= entry.Ballot == oldest?.Ballot;
                continue;
            }

            wanted.Insert(0, entry);
            if (entry.IsCommitted || partition.Quorums.CanWrite(Find(view => view.Entries.Any(held => held.Ballot == entry.Ballot))))
            {
                break;
            }
        }

        HealOutcome whole = default;
        foreach (RegisterEntry entry in wanted)
        {
            // (2) A drive refuses a value below its later promise, which does no harm if it already has that value.
            HealOutcome refused = Holds(own, entry) ? default : new(HealVerdict.Unavailable);
            HealOutcome copied = await CopyAsync(entry, stopping) ?? refused;

            // Recording that a value has too few shards needs the votes of the drives, so ordinary healing takes it over.
            bool isDeferred = !copied.IsWhole
                && Find(view => Holds(view.Entries, entry)).Count < DataShardsOf(entry)
                && await tryGuessAsync()
                && await engine.Losses.TryAddAsync(key, entry.Slot, [target.Id]);
            whole = whole.Plus(isDeferred ? default : copied);
        }

        return (whole, isOutdated);

        PositionSet Find(Func<RegisterView, bool> applies) =>
            partition.Find(replica => views.TryGetValue(replica.Members[0].Drive, out RegisterView? view) && applies(view));
    }

    // Settling raises the ballot of a pending value.
    private static bool Holds(IReadOnlyList<RegisterEntry> entries, RegisterEntry value) =>
        entries.Any(held => held.Ballot >= value.Ballot && new ValueGroup(value).IsSameValue(held));

    private int DataShardsOf(RegisterEntry entry) => new ReplicaViews(key, entry.Slot, partition, engine.Records).DataShardsOf(entry);

    private ValueTask<HealOutcome?> CopyAsync(RegisterEntry entry, CancellationToken stopping)
    {
        Proposal late = Proposal.Again(key, entry, DataShardsOf(entry), entry.Ballot) with
        {
            IsNoted = true,
            SpareShards = entry.IsCommitted ? 0 : entry.SpareShards,
        };
        return _healer.BringAsync(partition, late, target, isChosen: entry.IsCommitted, stopping);
    }
}
