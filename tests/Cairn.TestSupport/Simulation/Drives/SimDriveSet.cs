using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Commit;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Drives;

/// <summary>All drives of a simulated node: the production's decisions and bays over simulated disks.</summary>
/// <remarks>
/// Purpose: what LocalDriveSet does with folders, done with disks, so that the plan, the formatting, the refusal of
/// wrong drives and the bays are the real ones. Steps as there: look, decide, format, write the new epoch, open.
/// </remarks>
internal sealed class SimDriveSet
{
    private readonly IReadOnlyList<SimDisk> _disks;

    private SimDriveSet(IReadOnlyList<SimDisk> disks, DriveSetPlan plan, IReadOnlyList<DriveBay> bays)
    {
        _disks = disks;
        Plan = plan;
        Bays = bays;
    }

    public DriveSetPlan Plan { get; }

    /// <summary>By position.</summary>
    public IReadOnlyList<DriveBay> Bays { get; }

    /// <summary>Ids that are the same in every run, so that layouts can be shared between runs.</summary>
    public static IEntropy FirstIds => new FixedIds();

    /// <summary>What is decided about a number of empty disks.</summary>
    public static DriveSetPlan FirstPlan(int disks) =>
        DriveSetPlan.Decide(
            [.. Enumerable.Range(1, disks).Select(i => new DriveProbe("disk " + i, DriveFinding.Empty))], RememberedDrives.None, FirstIds);

    /// <param name="disks">By position.</param>
    /// <param name="process">The node's.</param>
    /// <param name="firstIds">Where the ids come from when all disks are empty.</param>
    /// <param name="doNewDrivesRecover">As for a node of several: it cannot know yet whether it takes another one's place.</param>
    /// <exception cref="DriveIoException">The node must not start with these disks.</exception>
    public static async Task<SimDriveSet> OpenAsync(
        IReadOnlyList<SimDisk> disks, SimProcess process, IEntropy firstIds, bool doNewDrivesRecover)
    {
        var probes = new DriveProbe[disks.Count];
        for (int i = 0; i < disks.Count; i++)
        {
            probes[i] = await ProbeAsync(disks[i]);
        }

        bool isNew = probes.All(p => p.Finding == DriveFinding.Empty);
        DriveSetPlan plan = DriveSetPlan.Decide(probes, RememberedDrives.None, isNew ? firstIds : process.Entropy);
        for (int i = 0; i < disks.Count; i++)
        {
            await FormatAsync(disks[i], process, plan.Steps[i], plan.Formats[i], doNewDrivesRecover);
        }

        var bays = new DriveBay[disks.Count];
        IReadOnlyList<DriveBay> opened = [];
        for (int i = 0; i < disks.Count; i++)
        {
            if (!plan.IsNew || !doNewDrivesRecover)
            {
                await UpdateAsync(disks[i], plan.Formats[i]);
            }

            DriveFormat format = plan.Formats[i];
            int place = i;
            bays[i] = await DriveBay.OpenAsync(new DriveBayParts
            {
                Id = format.Drive,
                Name = disks[place].Name,
                MountAsync = onFault => MountAsync(disks[place], process, format, onFault),
                FormatEmptyAsync = () => FormatEmptyAsync(disks[place], process, format),
                IsOtherRepairing = () => opened.Any(bay => bay.IsRepairing),
                RepairIndexAsync = (_, _) => RepairIndexAsync(disks[place], process, format),
                Time = process.Time,
                Scheduler = process.Work,
            });
        }

        opened = bays;
        return new SimDriveSet([.. disks], plan, bays);
    }

    /// <summary>Runs <c>cairn drive accept --accept-losses</c> on the disks of a stopped node.</summary>
    public static async Task AcceptAsync(IEnumerable<SimDisk> disks, SimProcess process)
    {
        foreach (SimDisk disk in disks)
        {
            if ((await ProbeAsync(disk)).Format is { } format)
            {
                MountedDrive mounted = await MountAsync(disk, process, format, static _ => { });
                await mounted.Drive.Marks.AcceptAsync();
                await mounted.ReleaseAsync();
            }
        }
    }

    /// <summary>Returns the readable inline shards of a disk as rows that no entry refers to.</summary>
    public static IndexBatch RetainInlineShards(SimDisk disk)
    {
        IndexBatch inline = new();
        foreach (IndexRow row in disk.Tables.Table(IndexFamily.Shards))
        {
            if (!row.IsRotten
                && RowSeal.IsIntact(IndexFamily.Shards, row.Key, row.Value)
                && ShardRow.Decode(row.Key, row.Value) is { IsInline: true } shard)
            {
                inline.Put(IndexFamily.Shards, row.Key, (shard with { Referrers = [] }).Encode(row.Key));
            }
        }

        return inline;
    }

    /// <summary>New drives are part of a store now, and it does without those that were left out.</summary>
    public async ValueTask SettleAsync()
    {
        for (int i = 0; i < _disks.Count; i++)
        {
            await UpdateAsync(_disks[i], Plan.LeavesOut ? Plan.FormatsWithoutLeftOut[i] : Plan.Formats[i]);
        }
    }

    private static async ValueTask<DriveProbe> ProbeAsync(SimDisk disk)
    {
        if (!disk.IsPresent)
        {
            return new DriveProbe(disk.Name, DriveFinding.Unusable, Problem: "it is not there");
        }

        try
        {
            DriveFormat? format = await DriveFormatter.ReadAsync(new SimFiles(disk.Mount()), CancellationToken.None);
            return format is null
                ? new DriveProbe(disk.Name, DriveFinding.Empty)
                : new DriveProbe(disk.Name, DriveFinding.Formatted, format);
        }
        catch (DriveIoException fault)
        {
            return new DriveProbe(disk.Name, DriveFinding.Unusable, Problem: fault.Message);
        }
    }

    private static async ValueTask FormatAsync(
        SimDisk disk, SimProcess process, DriveStep step, DriveFormat format, bool doNewDrivesRecover)
    {
        if (step is DriveStep.Format or DriveStep.FormatRecovering)
        {
            bool recovers = step == DriveStep.FormatRecovering;
            SimMount mount = disk.Mount();
            var files = new SimFiles(mount);
            await DriveFormatter.BeginAsync(files, CancellationToken.None);
            await using SimIndex index = await SimIndex.OpenAsync(mount, process);
            await DriveFormatter.FinishAsync(
                files,
                index,
                recovers ? format : format with { Epoch = DriveSetPlan.UnfinishedEpoch },
                recovers || doNewDrivesRecover,
                CancellationToken.None);
        }
    }

    private static async ValueTask FormatEmptyAsync(SimDisk disk, SimProcess process, DriveFormat format)
    {
        if ((await ProbeAsync(disk)).Finding != DriveFinding.Empty)
        {
            throw new DriveIoException(DriveFault.Offline, $"{disk.Name} is not empty.");
        }

        await FormatAsync(disk, process, DriveStep.FormatRecovering, format, doNewDrivesRecover: true);
    }

    private static async ValueTask UpdateAsync(SimDisk disk, DriveFormat format)
    {
        if ((await ProbeAsync(disk)).Format is { } found
            && found.Deployment == format.Deployment && found.Drive == format.Drive && found.Epoch < format.Epoch)
        {
            await DriveFormatter.WriteAsync(new SimFiles(disk.Mount()), format, CancellationToken.None);
        }
    }

    private static async ValueTask RepairIndexAsync(SimDisk disk, SimProcess process, DriveFormat expected)
    {
        SimMount mount = disk.Mount();
        DriveFormat? found = await DriveFormatter.ReadAsync(new SimFiles(mount), CancellationToken.None);
        if (DriveVerdict.Refusal(found, expected) is { } refusal)
        {
            throw new DriveIoException(DriveFault.Offline, refusal);
        }

        await (await SimIndex.OpenAsync(mount, process)).DisposeAsync();
        await SimIndexRepair.RunAsync(disk, expected.Drive);
        disk.World.Record(disk.Name, "index repaired");
    }

    private static async ValueTask<MountedDrive> MountAsync(
        SimDisk disk, SimProcess process, DriveFormat expected, Action<DriveIoException> onFault)
    {
        SimMount mount = disk.Mount();
        var files = new SimFiles(mount);
        DriveFormat? found = await DriveFormatter.ReadAsync(files, CancellationToken.None);
        if (DriveVerdict.Refusal(found, expected) is { } refusal)
        {
            throw new DriveIoException(DriveFault.Offline, refusal) { IsEmptyFolder = found is null };
        }

        SimIndex index = await SimIndex.OpenAsync(mount, process);
        LocalDrive drive = await LocalDrive.OpenAsync(new LocalDriveParts
        {
            Id = expected.Drive,
            Files = files,
            Index = index,
            Time = process.Time,
            Scheduler = process.Work,
            Options = SimDrive.Options,
            OnFault = onFault,
        });
        return new MountedDrive(
            drive, () => new ValueTask<bool>(disk.IsPresent && !mount.IsDetached), drive.DisposeAsync);
    }

    private sealed class FixedIds : IEntropy
    {
        private readonly SimRandom _random = new(2030);

        public void Fill(Span<byte> destination) => _random.Fill(destination);
    }
}
