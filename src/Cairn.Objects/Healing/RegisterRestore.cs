using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Makes one register in a lost range right, and has the drive vote on it again.</summary>
/// <remarks>
/// Steps: (1) list the register on all drives; (2) bring the drive the value of each slot; (3) drop its outdated entry
/// where the slot has no value; (4) confirm the register.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class RegisterRestore(StoreEngine engine, DriveHandle target, RangeSources sources, RangeAttempt attempt)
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
        Dictionary<DriveHandle, RegisterView> views = await ListAsync(partition, key); // (1)
        if (!views.ContainsKey(target))
        {
            return Unavailable;
        }

        if (!drive.Damage.HasDistinctLoss && await IsLossDistinctAsync(key, views, drive.Damage.FindBallot(key)))
        {
            drive.Damage.HasDistinctLoss = true;
        }

        var votes = views.ToDictionary(view => view.Key, view => view.Value.IsVoting);
        RangeWitnesses witnesses = new(target, sources, votes, other => other == key);
        LossEvidence? evidence = null;
        if (!witnesses.CanSettle(partition) && (evidence = await witnesses.FindEvidenceAsync(partition)) is null)
        {
            return NoteNoWitness();
        }

        ShardWitnesses shards = new(engine, partition, key);
        if (evidence is { IsComplete: false } && witnesses.AreKeysNamed(partition, key.Space))
        {
            IReadOnlyList<DriveHandle> trusted = await shards.FindAsync(views, witnesses, stopping);
            var widened = votes.ToDictionary(vote => vote.Key, vote => vote.Value || trusted.Contains(vote.Key));
            evidence = await new RangeWitnesses(target, sources, widened, other => other == key).FindEvidenceAsync(partition) ?? evidence;
        }

        HealOutcome whole = default;
        bool isDecided = evidence?.IsComplete != false || await TryGuessAsync();
        var slots = views.ToDictionary(view => view.Key, view => view.Value.Entries.ToLookup(entry => entry.Slot));
        IEnumerable<RegisterEntry> all = views.Values.SelectMany(view => view.Entries);
        foreach (VersionId slot in all.OrderBy(entry => entry.Ballot).Select(entry => entry.Slot).Distinct())
        {
            // (2) Values are also copied without complete evidence, so that giving up the range loses none of them.
            HealOutcome? outcome;
            bool isOutdated;
            if (evidence is null)
            {
                outcome = await _healer.HealSlotAsync(key, slot, target, stopping);
                isOutdated = outcome is { Verdict: HealVerdict.Nothing } && slots[target].Contains(slot);
            }
            else
            {
                (outcome, isOutdated) = await new SlotRestore(engine, target, key, partition, evidence, TryGuessAsync).RunAsync(
                    views.ToDictionary(view => view.Key, view => view.Value with { Entries = [.. slots[view.Key][slot]] }), stopping);
            }

            isDecided &= outcome is not null;
            whole = whole.Plus(outcome.GetValueOrDefault());
            if (!whole.IsWhole || (isOutdated && isDecided && await drive.Damage.PruneAsync(key, slot) != DriveFault.None)) // (3)
            {
                return witnesses.HasQuorum(partition) ? Unavailable : NoteNoWitness();
            }
        }

        return isDecided ? whole : NoteNoWitness();

        // A record that is known to be lost must not read as missing.
        async ValueTask<bool> TryGuessAsync() => attempt.MayGuess
            && witnesses.AllowsGuess(partition, key.Space)
            && !(witnesses.AreAllBlind(partition) && await shards.IsLostEverywhereAsync(views))
            && await attempt.TryGuessAsync();
    }

    /// <summary>Whether the drive has lost a value that another drive has kept, although the ranges of all drives cover it.</summary>
    private async ValueTask<bool> IsLossDistinctAsync(RegisterKey key, Dictionary<DriveHandle, RegisterView> views, Ballot? repair)
    {
        if (!views.Keys.All(drive => sources.Reports.GetValueOrDefault(drive).AreKeysNamed)
            || !views.Values.Where(view => view.IsVoting).SelectMany(view => view.Entries)
                .Any(kept => kept.Ballot < repair && views[target].Entries.All(own => own.Birth != kept.Birth)))
        {
            return false;
        }

        // A drive votes on a confirmed key even in a range, but not on the keys right behind it.
        ListRequest behind = new()
        {
            Space = key.Space,
            Bucket = key.Bucket,
            Prefix = key.Name,
            From = RegisterNames.After(key.Name.Span),
            Limit = 1,
        };
        foreach (DriveHandle drive in views.Keys.Where(drive => drive != target))
        {
            if (await drive.ListAsync(behind, engine.EveryEpoch) is not { IsOk: true, Value.IsVoting: false })
            {
                return false;
            }
        }

        return true;
    }

    private HealOutcome NoteNoWitness()
    {
        attempt.NoteNoWitness();
        return Unavailable;
    }

    private async ValueTask<Dictionary<DriveHandle, RegisterView>> ListAsync(Partition partition, RegisterKey key)
    {
        Dictionary<DriveHandle, RegisterView> views = [];
        foreach (DriveReplica member in partition.Drives.SelectMany(replica => replica.Members))
        {
            if (await ListAsync(member.Drive, key) is { } view)
            {
                views[member.Drive] = view;
            }
        }

        return views;
    }

    /// <returns>A view with all entries of the register, or null if the drive does not respond.</returns>
    private async ValueTask<RegisterView?> ListAsync(DriveHandle drive, RegisterKey key)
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
                return view.Value with { Entries = entries };
            }

            request = request with { OlderThan = entries[^1].Birth, Limit = PageSize };
        }

        return null;
    }
}
