using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Brings a drive the writes it missed, as the journals tell, and the rows that it found damaged itself.</summary>
/// <remarks>
/// Steps: (1) read a page of a journal; (2) heal its lines, several registers at a time, and read them back;
/// (3) strike those that are done, in all journals that may have them, so that each write is visited once.
/// A drive that took another one's place answers for its lines as well: nodes that had not heard of that yet have noted
/// there what the new one missed.
/// Restart: a line is struck only after its value was read back, so beginning again repeats little and loses nothing.
/// </remarks>
internal sealed class JournalCatchUp(StoreEngine engine, RegisterHealer healer, Job job)
{
    private const int PageSize = 256;

    /// <summary>One pass over all journals.</summary>
    /// <returns>Whether the drive has every write that the journals list for it.</returns>
    public async ValueTask<bool> RunAsync(
        DriveHandle target, HealProgress progress, CancellationToken cancellationToken)
    {
        bool isWhole = true;
        foreach ((DriveHandle source, DriveId name) in FindJournals(target))
        {
            isWhole &= await CatchUpAsync(source, target, name, progress, cancellationToken);
        }

        return isWhole;
    }

    private IEnumerable<(DriveHandle Source, DriveId Name)> FindJournals(DriveHandle target)
    {
        DriveId[] names =
            [target.Id, .. engine.Layout.Former.Where(former => former.Index == target.Index).Select(former => former.Id)];
        return engine.Drives
            .Where(source => source.State is DriveState.Online or DriveState.Recovering)
            .SelectMany(source => names.Select(name => (source, name)));
    }

    // The count only serves the progress, so a journal that cannot be read is left out.
    private async Task<long> CountAsync(DriveHandle target, CancellationToken cancellationToken)
    {
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Repair);
        MissedCount count = new();
        foreach ((DriveHandle source, DriveId name) in FindJournals(target))
        {
            RegisterKey? after = null;
            while (!source.Timing.IsAside
                && await source.ListMissedAsync(name, after, PageSize) is { IsOk: true, Value: [.., var last] page })
            {
                cancellationToken.ThrowIfCancellationRequested();
                foreach (MissedWrite line in page)
                {
                    count.Add(line);
                }

                after = last.Key;
            }
        }

        return count.Value;
    }

    private async ValueTask<bool> CatchUpAsync(
        DriveHandle source, DriveHandle target, DriveId name, HealProgress progress, CancellationToken cancellationToken)
    {
        bool isWhole = true;
        RegisterKey? after = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // (1)
            DriveResult<IReadOnlyList<MissedWrite>> page = await source.ListMissedAsync(name, after, PageSize);
            if (!page.IsOk)
            {
                return false;
            }

            if (page.Value.Count == 0)
            {
                return isWhole;
            }

            if (progress.Activity == HealActivity.Idle)
            {
                progress.Begin(HealActivity.Catching);
                progress.Expect(await CountAsync(target, cancellationToken));
            }

            // (2)
            bool isDamage = source == target && name == target.Id;
            MissedWrite[] repaired = await HealPageAsync(page.Value, target, isDamage, progress, cancellationToken);

            // (3)
            Task copies = isDamage ? Task.CompletedTask : StrikeCopiesAsync(repaired, source, target);
            bool isStruck = repaired.Length > 0 && await source.ClearMissedAsync(repaired) == DriveFault.None;
            await copies;
            bool isPageDone = isStruck && repaired.Length == page.Value.Count;
            isWhole &= isPageDone && !(isDamage && await IsAnyLeftAsync(target, repaired, after));

            // A full page may have ended inside a register. Its lines are gone, so the same position gives the rest.
            if (!isPageDone || page.Value.Count < MissedWrite.MaxPageLines)
            {
                after = page.Value[^1].Key;
            }
        }
    }

    // Any change of a damaged register renews its line, so that the line is not struck. Nothing else would start another pass.
    private static async ValueTask<bool> IsAnyLeftAsync(DriveHandle target, MissedWrite[] repaired, RegisterKey? after) =>
        await target.ListMissedAsync(target.Id, after, PageSize) is not { IsOk: true } left
        || left.Value.Where(line => line.Slot.IsNull).IntersectBy(repaired.Select(line => line.Key), line => line.Key).Any();

    // A copy that stays is found when its own journal is read. The target's own lines mean damage, so they stay. An
    // unreadable line has the highest ballot, which would also strike newer lines.
    private async Task StrikeCopiesAsync(MissedWrite[] repaired, DriveHandle source, DriveHandle target) =>
        await Task.WhenAll(repaired
            .Where(line => line.Ballot != new Ballot(ulong.MaxValue, ulong.MaxValue))
            .SelectMany(line => engine.PartitionOf(line.Key).Drives
                .SelectMany(replica => replica.Members)
                .Select(member => (member.Drive, Line: line)))
            .Where(copy => copy.Drive != source && copy.Drive != target && copy.Drive.Id != copy.Line.Drive)
            .Where(copy => copy.Drive is { State: DriveState.Online, Timing.AsideReason: AsideReason.None })
            .GroupBy(copy => copy.Drive, copy => copy.Line)
            .Select(lines => lines.Key.ClearMissedAsync([.. lines]).AsTask()));

    // One worker heals all lines of a register, by ballot. A drive that has accepted a value refuses all lower ballots,
    // and each refused version would have to be written again on every drive.
    private async ValueTask<MissedWrite[]> HealPageAsync(
        IReadOnlyList<MissedWrite> lines,
        DriveHandle target,
        bool isDamage,
        HealProgress progress,
        CancellationToken cancellationToken)
    {
        bool[] isThere = new bool[lines.Count];
        IGrouping<RegisterKey, int>[] registers =
            [.. Enumerable.Range(0, lines.Count).GroupBy(line => lines[line].Key)];
        await engine.Pace.RunAsync(
            BackgroundKind.Repair, registers.Length, HealRegisterAsync, cancellationToken, drives: 1);
        return [.. lines.Where((_, line) => isThere[line])];

        async ValueTask HealRegisterAsync(int register)
        {
            foreach (int line in registers[register].OrderBy(line => lines[line].Ballot))
            {
                await job.TryAsync(
                    lines[line].Key,
                    async () => isThere[line] = await HealAsync(
                        lines[line], target, isDamage, progress, cancellationToken),
                    cancellationToken);
                if (isThere[line] && target.State == DriveState.Online)
                {
                    progress.See();
                }
            }
        }
    }

    // A line of the drive against itself means that the row is damaged: any of its slots may lack.
    private async ValueTask<bool> HealAsync(
        MissedWrite missed,
        DriveHandle target,
        bool isDamage,
        HealProgress progress,
        CancellationToken cancellationToken)
    {
        Partition partition = engine.PartitionOf(missed.Key);
        int position = partition.PositionOf(target);
        if (position < 0)
        {
            return true;
        }

        HealOutcome outcome = isDamage
            ? await healer.HealRegisterAsync(missed.Key, target, cancellationToken)
            : await HealWriteAsync(healer, missed, partition.MemberAt(position, target), cancellationToken);
        progress.Count(missed.Key, outcome);
        if (isDamage && outcome.Verdict == HealVerdict.Healed)
        {
            await engine.TellRepairedAsync(target, missed.Key);
        }

        return outcome.IsWhole;
    }

    private static async ValueTask<HealOutcome> HealWriteAsync(
        RegisterHealer healer, MissedWrite missed, DriveReplica drive, CancellationToken cancellationToken)
    {
        // Several journals have a line for the same write.
        if (await HoldsAsync())
        {
            return new HealOutcome(HealVerdict.Nothing);
        }

        // A client that overwrites the key defeats the attempt, but its own write may have healed the drive.
        HealOutcome outcome = await healer.HealSlotAsync(missed.Key, missed.Slot, drive.Drive, cancellationToken);
        return !outcome.IsWhole && await HoldsAsync() ? new HealOutcome(HealVerdict.Nothing) : outcome;

        ValueTask<bool> HoldsAsync() => RegisterHealer.HoldsAsync(drive, missed.Key, missed.Slot, missed.Ballot);
    }
}
