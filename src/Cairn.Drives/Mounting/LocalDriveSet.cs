using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Mounting;

/// <summary>Finds all drives of a node, formats the new ones, and opens them.</summary>
/// <remarks>
/// Purpose: this is the entry point for the composition root.
/// Steps: (1) probe every path, and restore lost formats; (2) decide on a plan; (3) format empty folders; (4) write the
/// new epoch to the other drives; (5) open all drives; (6) settle the formats (<see cref="SettleAsync"/>); (7) record the
/// drives outside them.
/// Until step (6), new drives that may turn out to replace others stay unfinished, because no store has accepted them.
/// Drives that are left out keep their positions until the store is known not to need them. Either can take any number
/// of starts.
/// Failure: after a crash between steps, the next start completes the work. Unfinished formatting starts again, and the
/// highest epoch wins. So an unwritable drive of a known set does not prevent the others from starting.
/// </remarks>
public sealed class LocalDriveSet : IAsyncDisposable
{
    private static readonly TimeSpan UpdateLimit = TimeSpan.FromSeconds(10);

    private readonly RocksDbEnvironment _environment;
    private readonly OsDriveOptions _options;

    // An update that takes too long keeps its drive locked, which looks like the lock of another process.
    private bool _hasLateUpdate;

    private LocalDriveSet(
        RocksDbEnvironment environment, OsDriveOptions options, DriveSetPlan plan, IReadOnlyList<DriveBay> bays)
    {
        _environment = environment;
        _options = options;
        Plan = plan;
        Bays = bays;
    }

    /// <summary>The bays, by position. A bay without a drive gives the reason in its Problem.</summary>
    public IReadOnlyList<DriveBay> Bays { get; }

    public DeploymentId Deployment => Plan.Formats[0].Deployment;

    /// <summary>The plan made at startup, which says which drives are new and which replace others.</summary>
    public DriveSetPlan Plan { get; }

    /// <param name="paths">The drive paths, in the order of their positions.</param>
    /// <param name="options">The options that the drives share.</param>
    /// <exception cref="DriveIoException">The node must not start with these paths; the message says why and what to do.</exception>
    public static async Task<LocalDriveSet> OpenAsync(IReadOnlyList<string> paths, OsDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(paths);
        ArgumentNullException.ThrowIfNull(options);
        DriveProbe[] probes = await Task.WhenAll(paths.Select(path => DriveProber.ProbeAsync(path, options.Time))); // (1)
        probes = await FormatRecovery.RunAsync(probes, options);
        DriveSetPlan plan = DriveSetPlan.Decide(probes, options.Remembered, options.Entropy); // (2)
        RocksDbEnvironment environment = new(options.Index);
        try
        {
            DriveIoException?[] failures = await Task.WhenAll(
                paths.Select((path, i) => TryFormatAsync(path, i, plan, environment, options))); // (3)
            bool isLate = false;
            for (int i = 0; i < paths.Count && !IsSettledLater(plan, options); i++)
            {
                if (probes[i].Finding != DriveFinding.Unusable)
                {
                    // A drive that hangs is updated at a later start.
                    Task update = UpdateAsync(paths[i], plan, i, environment, options); // (4)
                    isLate |= !await update.EndsWithinAsync(UpdateLimit, options.Time);
                }
            }

            IReadOnlyList<DriveBay> bays = [];
            bays = await Task.WhenAll(paths.Select((path, i) => OpenBayAsync(
                new DrivePath(path, plan.Formats[i], probes, environment, options),
                plan.Formats[i], failures[i], environment, options, () => bays))); // (5)
            return new LocalDriveSet(environment, options, plan, bays) { _hasLateUpdate = isLate };
        }
        catch
        {
            environment.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns why the node must wait for its earlier drives, or null if one is present or it had none.
    /// </summary>
    public static async Task<string?> FindWaitAsync(IReadOnlyList<string> paths, OsDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Task<DriveProbe>[] probes = [.. paths.Select(path => DriveProber.ProbeAsync(path, options.Time))];
        await foreach (Task<DriveProbe> probe in Task.WhenEach(probes))
        {
            // One formatted drive is enough, so a drive that hangs does not delay the result.
            if ((await probe).Finding == DriveFinding.Formatted)
            {
                return null;
            }
        }

        return options.Remembered.FindWait(await FormatRecovery.RunAsync(await Task.WhenAll(probes), options));
    }

    /// <summary>Returns an error message if another process has locked all drives of this node, and otherwise null.</summary>
    public string? FindOtherUser() => !_hasLateUpdate && Bays.All(bay => bay.IsLockedByOther)
        ? $"The drives of this node ({Bays[0].Name}{(Bays.Count > 1 ? " and others" : "")}) are in use by another process; "
            + "stop that process first, or use other drives."
        : null;

    /// <summary>
    /// Records durably on the drives that a store has accepted them. The next start then no longer treats the new
    /// drives as unfinished, and does not look for those that were left out.
    /// </summary>
    /// <exception cref="DriveIoException">A drive failed. Call this again at the next start.</exception>
    public async ValueTask SettleAsync()
    {
        for (int i = 0; i < Bays.Count && IsSettledLater(Plan, _options); i++) // (6)
        {
            await OsDriveMount.RewriteOpenFormatAsync(Bays[i].Name, Plan.Formats[i]);
        }

        for (int i = 0; i < Bays.Count && Plan.LeavesOut; i++)
        {
            if (Bays[i].Drive is not null)
            {
                await OsDriveMount.RewriteOpenFormatAsync(Bays[i].Name, Plan.FormatsWithoutLeftOut[i]);
            }
        }
    }

    /// <summary>
    /// Records the drives in a file outside them (<see cref="RememberedDrives"/>). Call this before anything is stored.
    /// </summary>
    /// <exception cref="DriveIoException">The record was not written, so a later start may mistake unmounted drives for
    /// new ones.</exception>
    public void Remember(RememberedDriveFile file) // (7)
    {
        ArgumentNullException.ThrowIfNull(file);
        file.Put(
            Deployment,
            [.. Bays.Select(bay => bay.Name)],
            Bays.Where(bay => bay.Drive is not null).ToDictionary(
                bay => bay.Name, bay => new RememberedDrive(Deployment, bay.Id, MountPoints.Over(bay.Name))));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Bays.Select(bay => bay.DisposeAsync().AsTask()));
        if (Bays.Any(bay => !bay.IsClosed))
        {
            // RocksDB's own exit handler would wait for its threads, including those that hang.
            AppDomain.CurrentDomain.ProcessExit += static (_, _) => LinuxCalls.EndProcess(Environment.ExitCode);
        }

        _environment.Dispose();
    }

    private static bool IsSettledLater(DriveSetPlan plan, OsDriveOptions options) => plan.IsNew && options.DoNewDrivesRecover;

    /// <returns>The error that prevented formatting a replacement drive, or null on success.</returns>
    /// <exception cref="DriveIoException">A drive that is not a replacement cannot be formatted.</exception>
    private static async Task<DriveIoException?> TryFormatAsync(
        string path, int position, DriveSetPlan plan, RocksDbEnvironment environment, OsDriveOptions options)
    {
        try
        {
            await FormatAsync(path, position, plan, environment, options);
            return null;
        }
        catch (DriveIoException e)
        {
            string why = $"The drive at {path} cannot be created: {OsDriveMount.Explain(e, path, options)}.";
            return plan.Replaced[position] is null
                ? throw new DriveIoException(e.Fault, why, e)
                : new DriveIoException(e.Fault, why + " Replace it and restart the node.", e);
        }
    }

    private static async Task FormatAsync(
        string path, int position, DriveSetPlan plan, RocksDbEnvironment environment, OsDriveOptions options)
    {
        DriveStep step = plan.Steps[position];
        if (step is DriveStep.Format or DriveStep.FormatRecovering)
        {
            OsFault.Guard(() => Directory.CreateDirectory(path));
            bool recovers = step == DriveStep.FormatRecovering;
            DriveFormat format = plan.Formats[position];
            await OsDriveMount.FormatAsync(
                path,
                recovers ? format : format with { Epoch = DriveSetPlan.UnfinishedEpoch },
                recovers || options.DoNewDrivesRecover,
                environment,
                options);
        }
    }

    private static async Task UpdateAsync(
        string path, DriveSetPlan plan, int position, RocksDbEnvironment environment, OsDriveOptions options)
    {
        DriveFormat format = plan.Formats[position];
        if ((await DriveProber.ProbeAsync(path, options.Time)).Format is { } found
            && found.Deployment == format.Deployment
            && found.Drive == format.Drive
            && found.Epoch < format.Epoch)
        {
            try
            {
                await OsDriveMount.RewriteFormatAsync(path, format, environment, options);
            }
            catch (DriveIoException) when (!plan.IsNew)
            {
                // The bay finds out whether the drive is still usable. The other drives record which drive belongs
                // where.
            }
        }
    }

    private static Task<DriveBay> OpenBayAsync(
        DrivePath path,
        DriveFormat format,
        DriveIoException? failure,
        RocksDbEnvironment environment,
        OsDriveOptions options,
        Func<IReadOnlyList<DriveBay>> bays) =>
        DriveBay.OpenAsync(new DriveBayParts
        {
            Id = format.Drive,
            Name = path.Name,
            MountAsync = onFault => failure is null ? path.MountAsync(onFault) : throw failure,
            FormatEmptyAsync = () => failure is null ? path.FormatEmptyAsync() : throw failure,
            IsOtherRepairing = () => bays().Any(bay => bay.IsRepairing),
            RepairIndexAsync = (bay, cancellationToken) => OsDriveMount.RepairIndexAsync(
                path.Name, format, environment, options, bay, cancellationToken),
            Time = options.Time,
            Scheduler = options.Scheduler,
            ProbePeriod = options.ProbePeriod,
        }).AsTask();
}
