using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Mounting;

/// <summary>All drives of a node: found, formatted if they are new, opened.</summary>
/// <remarks>
/// Purpose: what the composition root calls. Steps: (1) look at every path; (2) decide; (3) make drives of empty
/// folders; (4) write the new epoch to the others; (5) open all; (6) new drives that may yet take the place of others are
/// fresh until a store has taken them, and drives that are left out keep their places until the store is known to do without
/// them (<see cref="SettleAsync"/>), over however many starts that goes; (7) the node remembers its drives.
/// Failure: a crash between the steps leaves drives that the next start completes: formatting begins again where it
/// did not end, and the highest epoch wins. So a drive of a known set that cannot be written does not keep the others from
/// starting.
/// </remarks>
public sealed class LocalDriveSet : IAsyncDisposable
{
    private static readonly TimeSpan UpdateLimit = TimeSpan.FromSeconds(10);

    private readonly RocksDbEnvironment _environment;
    private readonly OsDriveOptions _options;

    private LocalDriveSet(
        RocksDbEnvironment environment, OsDriveOptions options, DriveSetPlan plan, IReadOnlyList<DriveBay> bays)
    {
        _environment = environment;
        _options = options;
        Plan = plan;
        Bays = bays;
    }

    /// <summary>By position. A bay without a drive says why in its Problem.</summary>
    public IReadOnlyList<DriveBay> Bays { get; }

    public DeploymentId Deployment => Plan.Formats[0].Deployment;

    /// <summary>What was decided at the start: which drives are new, which take another one's place.</summary>
    public DriveSetPlan Plan { get; }

    /// <param name="paths">In the order of their positions.</param>
    /// <param name="options">What the drives share.</param>
    /// <exception cref="DriveIoException">The node must not start with these paths; the message says why and what to do.</exception>
    public static async Task<LocalDriveSet> OpenAsync(IReadOnlyList<string> paths, OsDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(paths);
        ArgumentNullException.ThrowIfNull(options);
        DriveProbe[] probes = await Task.WhenAll(paths.Select(path => DriveProber.ProbeAsync(path, options.Time))); // (1)
        DriveSetPlan plan = DriveSetPlan.Decide(probes, options.Remembered, options.Entropy); // (2)
        RocksDbEnvironment environment = new(options.Index);
        try
        {
            DriveIoException?[] failures = await Task.WhenAll(
                paths.Select((path, i) => TryFormatAsync(path, i, plan, environment, options))); // (3)
            for (int i = 0; i < paths.Count && !IsSettledLater(plan, options); i++)
            {
                if (probes[i].Finding != DriveFinding.Unusable)
                {
                    // A drive that hangs is told by a later start.
                    await UpdateAsync(paths[i], plan, i, environment, options).EndsWithinAsync(UpdateLimit, options.Time); // (4)
                }
            }

            IReadOnlyList<DriveBay> bays = [];
            bays = await Task.WhenAll(paths.Select((path, i) => OpenBayAsync(
                path, plan.Formats[i], failures[i], environment, options, () => bays))); // (5)
            return new LocalDriveSet(environment, options, plan, bays);
        }
        catch
        {
            environment.Dispose();
            throw;
        }
    }

    /// <summary>Why the drives that the node had are to be waited for; null: they are there, or it had none.</summary>
    public static async Task<string?> FindWaitAsync(IReadOnlyList<string> paths, OsDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Task<DriveProbe>[] probes = [.. paths.Select(path => DriveProber.ProbeAsync(path, options.Time))];
        await foreach (Task<DriveProbe> probe in Task.WhenEach(probes))
        {
            // One drive is enough, so one that hangs holds up nobody here.
            if ((await probe).Finding == DriveFinding.Formatted)
            {
                return null;
            }
        }

        return options.Remembered.FindWait(await Task.WhenAll(probes));
    }

    /// <summary>Returns an error message if another process has locked all drives of this node, and otherwise null.</summary>
    public string? FindOtherUser() => Bays.All(bay => bay.IsLockedByOther)
        ? $"The drives of this node ({Bays[0].Name}{(Bays.Count > 1 ? " and others" : "")}) are in use by another process; "
            + "stop that process first, or use other drives."
        : null;

    /// <summary>
    /// Notes on the drives that a store has them: the next start takes new ones no longer for fresh, and does not look for those
    /// that were left out. Durable.
    /// </summary>
    /// <exception cref="DriveIoException">A drive failed; to be called again at the next start.</exception>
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

    /// <summary>Notes outside the drives what they are (<see cref="RememberedDrives"/>). To be called before anything is stored.</summary>
    /// <exception cref="DriveIoException">A later start may take them for new ones while they are not mounted.</exception>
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
            // RocksDB's own exit handler waits for its threads, also for those that hang.
            AppDomain.CurrentDomain.ProcessExit += static (_, _) => LinuxCalls.EndProcess(Environment.ExitCode);
        }

        _environment.Dispose();
    }

    private static bool IsSettledLater(DriveSetPlan plan, OsDriveOptions options) => plan.IsNew && options.DoNewDrivesRecover;

    /// <returns>Why a drive that is to take another one's place was not made; null: all is well.</returns>
    /// <exception cref="DriveIoException">A drive of a new store cannot be made.</exception>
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
                // Its bay finds out whether it can be used all the same; the others tell who belongs where.
            }
        }
    }

    private static async ValueTask<MountedDrive> MountAsync(
        string path,
        DriveFormat format,
        RocksDbEnvironment environment,
        OsDriveOptions options,
        Action<DriveIoException> onFault)
    {
        // Before the folder is locked, which leaves files in it: it may be one below a drive that is not mounted.
        DriveProbe probe = await DriveProber.ProbeAsync(path, options.Time);
        return probe.Finding is DriveFinding.Empty or DriveFinding.Missing
            ? throw new DriveIoException(
                DriveFault.Offline,
                $"The drive at {path} cannot be used: "
                + $"{options.Remembered.Judge(probe, format.Deployment).Problem ?? DriveVerdict.Refusal(null, format)}.")
            : await OsDriveMount.OpenAsync(path, format, environment, options, onFault);
    }

    private static Task<DriveBay> OpenBayAsync(
        string path,
        DriveFormat format,
        DriveIoException? failure,
        RocksDbEnvironment environment,
        OsDriveOptions options,
        Func<IReadOnlyList<DriveBay>> bays) =>
        DriveBay.OpenAsync(new DriveBayParts
        {
            Id = format.Drive,
            Name = path,
            MountAsync = onFault => failure is null ? MountAsync(path, format, environment, options, onFault) : throw failure,
            MayRenewIndexAsync = new IndexRenewal(format.Drive, bays, options.Time).MayBeginAsync,
            RenewIndexAsync = () => OsDriveMount.RenewIndexAsync(path, format, environment, options),
            Time = options.Time,
            Scheduler = options.Scheduler,
            ProbePeriod = options.ProbePeriod,
        }).AsTask();
}
