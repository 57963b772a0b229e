using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Makes every position of a partition commit the same outcome of a slot, or a later one.</summary>
/// <remarks>
/// Steps: (1) Read the slot on every position. If the entry in question is still pending, give its coordinator time to
/// commit it. (2) Send the newest committed value to the positions that lack it, under its own ballot. (3) If nothing
/// is committed, or a position has promised a higher ballot, have the winning value chosen again under a fresh ballot,
/// and send that. If no value wins, a tombstone takes its place.
/// Invariants: a commit drops all entries of the slot with lower ballots. On success, no position therefore holds a
/// pending entry up to the given ballot, and none lacks a value that was chosen up to that ballot.
/// Concurrency: one call at a time, alongside clients and other nodes.
/// See: docs/design/commit-proof.md, "Changing the erasure code", arguments 4 and 5.
/// </remarks>
/// <param name="engine">The store.</param>
internal sealed class SlotCopy(StoreEngine engine)
{
    /// <summary>A client that writes to the register at the same moment can outbid an attempt.</summary>
    private const int MaxAttempts = 4;

    /// <summary>The waits add up to 2.5 seconds. A live coordinator finishes its write sooner (PendingWatch).</summary>
    private const int MaxWaits = 8;

    private static readonly Backoff Waits = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(2));

    private readonly RegisterHealer _healer = new(engine);

    /// <param name="key">The register.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="seen">The highest ballot that a scan of all positions found in the slot.</param>
    /// <param name="cancellationToken">After cancellation, some positions may lack the value.</param>
    /// <returns>False if the slot cannot be copied at the moment.</returns>
    public async ValueTask<bool> TryCopyAsync(
        RegisterKey key, VersionId slot, Ballot seen, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await engine.Quorum.Settler.PauseAsync(attempt, cancellationToken);
            if (await AwaitCommitAsync(key, slot, seen, cancellationToken) is not { } views) // (1)
            {
                return false;
            }

            if (views.GroupsOf(slot) is not [var highest, ..])
            {
                // The slot held a tombstone, which every position has collected since.
                return true;
            }

            using StorePlacement.Use use = engine.Enter();
            Partition partition = use.Placement.PartitionOf(key);
            if (FindCommitted(views, slot, seen) is { } chosen) // (2)
            {
                Proposal late = Proposal.Again(key, chosen, views.DataShardsOf(chosen), chosen.Ballot);
                HealOutcome? outcome = await BringAsync(partition, late with { IsNoted = true }, cancellationToken);
                if (outcome is { IsWhole: true })
                {
                    return true;
                }

                if (outcome is not null)
                {
                    continue;
                }
            }

            if (await TryChooseAgainAsync(key, highest.Entry, cancellationToken)) // (3)
            {
                return true;
            }
        }

        return false;
    }

    private static RegisterEntry? FindCommitted(ReplicaViews views, VersionId slot, Ballot least) => views
        .GroupsOf(slot)
        .Select(group => group.Committed)
        .FirstOrDefault(entry => entry is not null && entry.Ballot >= least);

    /// <returns>The responses of all positions, or null if one of them does not respond or does not vote.</returns>
    private async ValueTask<ReplicaViews?> AwaitCommitAsync(
        RegisterKey key, VersionId slot, Ballot seen, CancellationToken cancellationToken)
    {
        for (int waits = 0; ; waits++)
        {
            Partition partition = engine.PartitionOf(key);
            ReplicaViews views = await SlotSurvey.ReadAsync(engine, partition, key, slot);
            if (views.Voting != partition.All)
            {
                return null;
            }

            if (waits == MaxWaits || views.GroupsOf(slot).Count == 0 || FindCommitted(views, slot, seen) is not null)
            {
                return views;
            }

            await Task.Delay(Waits.After(waits + 1), engine.Environment.Time, cancellationToken);
        }
    }

    /// <returns>The outcome of the first position that fails: null if it has promised a higher ballot.</returns>
    private async ValueTask<HealOutcome?> BringAsync(
        Partition partition, Proposal chosen, CancellationToken cancellationToken)
    {
        DriveReplica[] drives = [.. partition.Drives.SelectMany(replica => replica.Members)];
        bool[] isHeld = await Task.WhenAll(
            drives.Select(drive => RegisterHealer.HoldsAsync(drive, chosen.Key, chosen.Slot, chosen.Ballot).AsTask()));
        foreach (DriveReplica drive in drives.Where((_, number) => !isHeld[number]))
        {
            HealOutcome? outcome = await _healer.BringAsync(partition, chosen, drive.Drive, cancellationToken);
            if (outcome is not { IsWhole: true })
            {
                return outcome;
            }
        }

        return new HealOutcome(HealVerdict.Healed);
    }

    // The quorum that promises need not include the position on which the highest entry is pending. That entry was
    // then never chosen, and the commit of the fresh ballot drops it.
    private async ValueTask<bool> TryChooseAgainAsync(
        RegisterKey key, RegisterEntry highest, CancellationToken cancellationToken)
    {
        if (!await engine.FollowAsync(highest.Ballot, cancellationToken))
        {
            return false;
        }

        long started = engine.Environment.Time.GetTimestamp();
        RegisterSettler settler = engine.Quorum.Settler;
        PreparedRegister prepared = await settler.PrepareAsync(key, highest.Slot, cancellationToken);
        if (prepared is not { Error: ObjectError.None, Views: { } views, Ballot: var ballot })
        {
            return false;
        }

        // A second note for a committed value would send its event again.
        Proposal proposal = views.Judge(highest.Slot).Winner is { } winner
            ? views.ToProposal(winner, ballot) with { IsNoted = views.IsNoted(winner) }
            : Proposal.Again(key, highest, 0, ballot).AsRemoval(ballot, views.NothingChosenSince(highest.Slot));
        AcceptRound round = await settler.ProposeAsync(views.Partition, proposal, cancellationToken);
        if (!round.IsChosen && !round.LackingShards.IsEmpty)
        {
            Proposal supplied = await SupplyAsync(views.Partition, proposal, round.LackingShards, cancellationToken);
            if (engine.Environment.Time.GetElapsedTime(started) > engine.Options.DriveDeadline)
            {
                // The promises have expired. The next attempt finds the shards in place.
                return false;
            }

            round = await settler.ProposeAsync(views.Partition, supplied, cancellationToken);
        }

        return round.IsChosen && await BringAsync(views.Partition, proposal, cancellationToken) is { IsWhole: true };
    }

    private async ValueTask<Proposal> SupplyAsync(
        Partition partition, Proposal value, PositionSet lacking, CancellationToken cancellationToken)
    {
        RestoredShards restored = await _healer.SupplyAsync(partition, value, lacking, cancellationToken);
        return value with { InlineShards = restored.Inline, InlinePositions = restored.Positions };
    }
}
