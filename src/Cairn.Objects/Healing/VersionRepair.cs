using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Looks at one version on every drive of its partition and replaces what is lost or damaged.</summary>
/// <remarks>
/// Steps, drive by drive: (1) read the row and every shard; (2) heal the slot where something is wrong, which writes a shard
/// anew beside the damaged one, puts it in its place and reads it back.
/// Concurrency: a pass that loses a race with a writer of the key is repeated, so that its failure is not taken for damage.
/// Failure: the damaged shard stays, with all that is good of it; no other drive is touched.
/// </remarks>
internal sealed class VersionRepair(StoreEngine engine, RegisterHealer healer)
{
    /// <returns>How many drives were repaired, and whether all that are there are well now.</returns>
    public async ValueTask<(int Repaired, bool IsWhole)> RunAsync(
        RepairTicket ticket, CancellationToken cancellationToken)
    {
        // A misplaced shard stays for as long as the others cannot do without it, so one repair can enable another.
        int total = 0;
        for (int pass = 1; ; pass++)
        {
            (int repaired, bool isWhole, bool hasLostRace) = await RunOnceAsync(ticket, cancellationToken);
            total += repaired;
            if (isWhole || (repaired == 0 && !hasLostRace) || pass >= Math.Max(engine.Layout.Width, engine.Options.MaxAttempts))
            {
                return (total, isWhole);
            }

            await engine.Quorum.Settler.PauseAsync(hasLostRace ? pass : 0, cancellationToken);
        }
    }

    private async ValueTask<(int Repaired, bool IsWhole, bool HasLostRace)> RunOnceAsync(
        RepairTicket ticket, CancellationToken cancellationToken)
    {
        Partition partition = engine.PartitionOf(ticket.Key);
        PositionSet due = await FindDueAsync(partition, ticket, cancellationToken);
        RegisterEntry? newest = await FindNewestAsync(partition, ticket);
        int repaired = 0;
        bool isWhole = true;
        bool isOutbid = false;
        foreach (DriveReplica drive in partition.Drives.SelectMany(replica => replica.Members))
        {
            if (drive.State is not (DriveState.Online or DriveState.Recovering)
                || await IsWellAsync(drive, ticket, newest, due.Contains(partition.PositionOf(drive.Drive))))
            {
                continue;
            }

            // (2)
            HealOutcome outcome = await healer.HealSlotAsync(ticket.Key, ticket.Slot, drive.Drive, cancellationToken);
            repaired += outcome.Verdict == HealVerdict.Healed ? 1 : 0;
            await (outcome.Verdict == HealVerdict.Healed ? engine.TellRepairedAsync(drive.Drive, ticket.Key) : default);
            isWhole &= outcome.Verdict is HealVerdict.Healed or HealVerdict.Nothing;
            isOutbid |= outcome.IsOutbid;
        }

        return (repaired, isWhole, !isWhole && (isOutbid || await IsReplacedAsync(partition, ticket, newest)));
    }

    // An overwrite, a delete or a re-encoding drops the shards from which the repair reads.
    private static async ValueTask<bool> IsReplacedAsync(Partition partition, RepairTicket ticket, RegisterEntry? earlier) =>
        !((await FindNewestAsync(partition, ticket))?.Data ?? []).SequenceEqual(earlier?.Data ?? []);

    private async ValueTask<PositionSet> FindDueAsync(
        Partition partition, RepairTicket ticket, CancellationToken cancellationToken)
    {
        if (partition.Layout.CodeChange is null)
        {
            return partition.All;
        }

        ObjectResult<ResolvedRegister> read =
            await engine.Quorum.ReadAsync(ticket.Key, ticket.Slot, withInline: false, cancellationToken);
        return read is { IsOk: true, Value.Slot: { } value }
            ? DuePositions.Find(engine, partition, ticket.Key, value)
            : partition.All;
    }

    private static async ValueTask<RegisterEntry?> FindCommittedAsync(DriveReplica drive, RepairTicket ticket)
    {
        DriveResult<RegisterView> view = await drive.ReadAsync(ticket.Key, ticket.Slot, withInline: false);
        return view.IsOk ? view.Value.Entries.FirstOrDefault(held => held.Slot == ticket.Slot && held.IsCommitted) : null;
    }

    private static async ValueTask<RegisterEntry?> FindNewestAsync(Partition partition, RepairTicket ticket)
    {
        RegisterEntry?[] entries = await Task.WhenAll(partition.Drives.SelectMany(replica => replica.Members)
            .Where(drive => drive.State is DriveState.Online or DriveState.Recovering)
            .Select(drive => FindCommittedAsync(drive, ticket).AsTask()));
        return entries.OfType<RegisterEntry>().MaxBy(entry => entry.Ballot);
    }

    // (1)
    private static async ValueTask<bool> IsWellAsync(
        DriveReplica drive, RepairTicket ticket, RegisterEntry? newest, bool isDue)
    {
        if (await FindCommittedAsync(drive, ticket) is not { } entry)
        {
            return !isDue && !await DuePositions.HasRecordAsync(drive, ticket.Key, ticket.Slot);
        }

        // A drive that has missed an overwrite holds an intact value, but not the current one.
        if (isDue && newest is not null && entry.Ballot < newest.Ballot && !entry.Data.SequenceEqual(newest.Data))
        {
            return false;
        }

        foreach (DataId data in entry.Data)
        {
            if (!(await RegisterHealer.ReadBackAsync(drive, data)).IsOk)
            {
                // A swap of the pieces drops the old shards, and has just written the new ones.
                return await FindCommittedAsync(drive, ticket) is { } later && !later.Data.Contains(data);
            }
        }

        return true;
    }
}
