using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Makes one register in a lost range right, and has the drive vote on it again.</summary>
/// <remarks>
/// Steps: (1) list the register on all drives; (2) bring the drive the value of each slot; (3) drop its outdated entry
/// where the slot has no value; (4) confirm the register.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class RegisterRestore(StoreEngine engine, DriveHandle target, Action onNoWitness)
{
    private const int PageSize = 1000;

    private static readonly HealOutcome Unavailable = new(HealVerdict.Unavailable);

    private readonly RegisterHealer _healer = new(engine);

    public async ValueTask<HealOutcome> RunAsync(LocalDrive drive, RegisterKey key, CancellationToken stopping)
    {
        Partition partition = engine.PartitionOf(key);
        HealOutcome outcome = partition.PositionOf(target) < 0 ? default : await RestoreAsync(drive, partition, key, stopping);
        return outcome.IsWhole && await drive.Damage.ConfirmAsync(key) == DriveFault.None ? outcome : Unavailable; // (4)
    }

    private async ValueTask<HealOutcome> RestoreAsync(LocalDrive drive, Partition partition, RegisterKey key, CancellationToken stopping)
    {
        // (1)
        Dictionary<DriveHandle, bool> votes = [];
        Dictionary<DriveHandle, ILookup<VersionId, RegisterEntry>> held = [];
        foreach (DriveReplica member in partition.Drives.SelectMany(replica => replica.Members))
        {
            if (await ListAsync(member.Drive, key) is ({ } entries, bool isVoting))
            {
                held[member.Drive] = entries.ToLookup(entry => entry.Slot);
                votes[member.Drive] = isVoting;
            }
        }

        votes.Remove(target);
        RangeWitnesses witnesses = new(target, votes, other => other == key);
        bool hasQuorum = witnesses.HasQuorum(partition);
        DriveHandle? witness = hasQuorum ? null : await witnesses.FindCompleteAsync(partition);
        if (!held.TryGetValue(target, out ILookup<VersionId, RegisterEntry>? own))
        {
            return Unavailable;
        }

        if (!hasQuorum && (witness is null || MayLackPending(own, held[witness], drive.Damage.FindBallot(key))))
        {
            onNoWitness();
            return Unavailable;
        }

        HealOutcome whole = default;
        IEnumerable<RegisterEntry> all = held.Values.SelectMany(slots => slots).SelectMany(slot => slot);
        foreach (VersionId slot in all.OrderBy(entry => entry.Ballot).Select(entry => entry.Slot).Distinct())
        {
            HealOutcome outcome;
            if (witness is null)
            {
                outcome = await _healer.HealSlotAsync(key, slot, target, stopping); // (2)
            }
            else
            {
                outcome = await CopyAsync(partition, key, held[witness][slot], stopping); // (2)
            }

            bool isOutdated = outcome.Verdict == HealVerdict.Nothing && own.Contains(slot);
            if (!outcome.IsWhole || (isOutdated && await drive.Damage.PruneAsync(key, slot) != DriveFault.None)) // (3)
            {
                return Unavailable;
            }

            whole = new HealOutcome(outcome.Verdict > whole.Verdict ? outcome.Verdict : whole.Verdict, whole.Bytes + outcome.Bytes);
        }

        return whole;
    }

    // The drive may have helped to choose a value from before its repair, and only a quorum can tell.
    private static bool MayLackPending(ILookup<VersionId, RegisterEntry> own, ILookup<VersionId, RegisterEntry> witness, Ballot? repair) =>
        witness.SelectMany(slot => slot).Any(entry =>
            !entry.IsCommitted && entry.Ballot < repair && !own[entry.Slot].Any(kept => kept.Ballot >= entry.Ballot));

    // A committed value was chosen, so copying it needs no quorum. Pending values are settled once there is one again.
    private async ValueTask<HealOutcome> CopyAsync(
        Partition partition, RegisterKey key, IEnumerable<RegisterEntry> entries, CancellationToken stopping)
    {
        if (entries.Where(entry => entry.IsCommitted).MaxBy(entry => entry.Ballot) is not { } chosen)
        {
            return default;
        }

        int dataShards = new ReplicaViews(key, chosen.Slot, partition, engine.Records).DataShardsOf(chosen);
        Proposal late = Proposal.Again(key, chosen, dataShards, chosen.Ballot) with { IsNoted = true };
        return await _healer.BringAsync(partition, late, target, stopping) ?? Unavailable;
    }

    /// <returns>All entries of the register, or null if the drive does not respond; and whether the drive votes.</returns>
    private async ValueTask<(List<RegisterEntry>? Entries, bool IsVoting)> ListAsync(DriveHandle drive, RegisterKey key)
    {
        // A listing also covers the keys that follow, so only a read says whether the drive votes on this one.
        DriveResult<RegisterView> view = await drive.ReadAsync(key, slot: null, withInline: false, engine.EveryEpoch);
        List<RegisterEntry> entries = [];
        ListRequest request = new()
        {
            Space = key.Space,
            Bucket = key.Bucket,
            Prefix = key.Name,
            From = key.Name,
            AllVersions = true,
            Limit = 1,
        };
        while (view.IsOk && await drive.ListAsync(request, engine.EveryEpoch) is { IsOk: true } page)
        {
            ListRow? row = page.Value.Rows is [var first, ..] && first.Name.Span.SequenceEqual(key.Name.Span) ? first : null;
            entries.AddRange(row?.Entries ?? []);
            if (row is not { IsCut: true })
            {
                return (entries, view.Value.IsVoting);
            }

            request = request with { OlderThan = entries[^1].Birth, Limit = PageSize };
        }

        return default;
    }
}
