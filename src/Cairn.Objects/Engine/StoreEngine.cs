using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Resources;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Objects.Engine;

/// <summary>
/// Combines the drives of a store into the registers and data storage on which buckets and objects are built.
/// </summary>
/// <remarks>
/// Purpose: this is the only place that assembles the layout, the drives, the clock and the limits. Production and the
/// simulator both construct it directly.
/// Ownership: disposing the engine disposes the drives that are attached at that time.
/// </remarks>
internal sealed class StoreEngine : IAsyncDisposable
{
    public static readonly Ballot MaxFollowed = Ballot.At(DateTimeOffset.MaxValue.AddYears(-100));

    private readonly Lock _gate = new();
    private readonly RoundWatch[] _watches;
    private volatile StorePlacement _placement;
    private TaskCompletionSource _taken = NewSignal();

    /// <param name="layout">Assigns the partitions to drives.</param>
    /// <param name="drives">The layout's drives that are available. The others may be attached later.</param>
    /// <param name="records">Parses the bodies of values.</param>
    /// <param name="environment">Provides time, randomness and scheduling.</param>
    /// <param name="options">The time and size limits.</param>
    /// <param name="logger">Logs failures of background work. If null, they are not logged.</param>
    /// <exception cref="ArgumentException">A drive is not part of the layout.</exception>
    public StoreEngine(
        StoreLayout layout,
        IEnumerable<IDrive> drives,
        IRecordPieces records,
        StoreEnvironment environment,
        QuorumOptions options,
        ILogger? logger = null)
    {
        Records = records;
        Environment = environment;
        Options = options;
        Pace = new WorkPace(this);
        Clock = new HybridClock(environment.Time, environment.Entropy);
        Quorum = new RegisterQuorum(this);
        Damage = new DamageGuard(this);
        Losses = new LossJournal(this);
        Absences = new DriveAbsences(environment.Time);
        Jobs = new JobList(environment.Time, logger ?? NullLogger.Instance);
        Background = new BackgroundWork(environment.Work, Jobs.Add("calls").NoteFailure);
        _watches =
        [
            .. Enumerable.Range(0, environment.Sizing.CoreGroups)
                .Select(_ => new RoundWatch(environment.Time, options.StragglerDelay)),
        ];
        Tombstones = new TombstoneQueue(this);
        int backlog = environment.Sizing.ScaleWrites(options.CommitBacklog, layout.Drives.Count);
        Commits = new CommitSender(Background, backlog, Tombstones) { Outdated = new LateWrites(this).Queue };
        _placement = new StorePlacement(layout, [.. layout.Drives.Select((drive, index) => NewHandle(index, drive.Id))]);
        foreach (IDrive drive in drives)
        {
            HandleOf(drive.Id).Attach(drive);
        }

        Data = new DataStore(this);
        Hashes = new HashGroups(environment.Work, environment.Sizing.CoreGroups);
        Usages = new UsageSurvey(this);
        Jobs.FindOutage = new QuorumWait(this).FindOutage;
        Jobs.CanOutageCause = QuorumWait.CanCause;
    }

    /// <summary>The newest layout that this node has applied, with its partitions.</summary>
    public StorePlacement Placement => _placement;

    public StoreLayout Layout => _placement.Layout;

    /// <summary>The drives, by their number in the layout.</summary>
    public IReadOnlyList<DriveHandle> Drives => _placement.Drives;

    /// <summary>
    /// The epoch for calls that decide nothing and are valid under any layout. It is 0 while the layout's call epoch is
    /// 0, because nodes of the first release do not understand epochs.
    /// </summary>
    public long EveryEpoch => Layout.CallEpoch == 0 ? 0 : IDrive.EveryEpoch;

    public IRecordPieces Records { get; }

    public StoreEnvironment Environment { get; }

    public QuorumOptions Options { get; }

    public HybridClock Clock { get; }

    public WorkPace Pace { get; }

    public BackgroundWork Background { get; }

    /// <summary>The background jobs and their status.</summary>
    public JobList Jobs { get; }

    /// <summary>The calling thread's watch. A round must keep the one that it got.</summary>
    public RoundWatch Watch => NodeSizing.PickForThread(_watches);

    public CommitSender Commits { get; }

    public TombstoneQueue Tombstones { get; }

    /// <summary>The versions in which reads found damage.</summary>
    public RepairQueue Repairs { get; } = new();

    public LossJournal Losses { get; }

    public DamageGuard Damage { get; }

    /// <summary>Asks all nodes which drives are out of service because of their history.</summary>
    public Func<Task<HashSet<DriveHandle>>> FindOutdatedAsync { get; set; } = static () => Task.FromResult<HashSet<DriveHandle>>([]);

    public DriveAbsences Absences { get; }

    /// <summary>Null if no older release can be among the nodes.</summary>
    public FutureBallots? FutureBallots { get; set; }

    /// <summary>Asks all nodes whether any drive is outdated, or accepted and not yet merged.</summary>
    public Func<Task<bool>> IsRestoringAsync { get; set; } = static () => Task.FromResult(false);

    /// <summary>Shuts out releases that lack the space of fallbacks. Returns false if that must wait.</summary>
    public Func<CancellationToken, ValueTask<bool>> TryAllowFallbacksAsync { get; set; } = static _ => new(true);

    /// <summary>
    /// Finds and replaces the wrong shards of a value whose shards contradict each other. If that fails, it lists the
    /// value as corrupt and returns false.
    /// </summary>
    public Func<RegisterKey, RegisterValue, CancellationToken, ValueTask<bool>> TryRepairContentAsync { get; set; } =
        static (_, _, _) => new(false);

    /// <summary>Reads all shards of a value, and returns whether they contradict each other or its record.</summary>
    public Func<RegisterKey, RegisterValue, CancellationToken, ValueTask<bool>> IsCorruptAsync { get; set; } =
        static (_, _, _) => new(false);

    public RegisterQuorum Quorum { get; }

    public DataStore Data { get; }

    public HashGroups Hashes { get; }

    public UsageSurvey Usages { get; }

    /// <summary>Called when a drive refused a call because the call was made under an outdated layout.</summary>
    public Action Outdated { get; set; } = static () => { };

    /// <summary>
    /// Called when a drive is quarantined, and with None when it responds in time again. It must return at once.
    /// </summary>
    public Action<DriveId, AsideReason> AsideChanged { get; set; } = static (_, _) => { };

    /// <summary>
    /// Called with a drive and a description of an object after the object was repaired on that drive. It must return
    /// at once.
    /// </summary>
    public Action<DriveId, string> Repaired { get; set; } = static (_, _) => { };

    /// <summary>
    /// Called with the register and the body of a value that may have more parity than its storage class, after drives
    /// have received it. It must return at once.
    /// </summary>
    public Action<RegisterKey, ReadOnlyMemory<byte>> SuspectExtraParity { get; set; } = static (_, _) => { };

    public async ValueTask TellRepairedAsync(DriveHandle drive, RegisterKey key) =>
        Repaired(drive.Id, await Jobs.DescribeAsync(key));

    /// <summary>Registers an operation with the newest layout, under which it must make all its calls.</summary>
    public StorePlacement.Use Enter()
    {
        while (true)
        {
            StorePlacement placement = _placement;
            StorePlacement.Use use = placement.Enter();

            // Retry if a newer layout arrived in between. A task that waits for the operations of the former layout to
            // end may have missed this one.
            if (placement == _placement)
            {
                return use;
            }

            use.Dispose();
        }
    }

    /// <summary>Waits a limited time for a layout that is newer than the one that the drives refused.</summary>
    /// <returns>Whether a newer layout is available.</returns>
    public async ValueTask<bool> TryAwaitNewerAsync(StorePlacement outdated, CancellationToken cancellationToken)
    {
        Outdated();
        Task taken;
        lock (_gate)
        {
            if (_placement != outdated)
            {
                return true;
            }

            taken = _taken.Task;
        }

        try
        {
            await taken.WaitAsync(Options.NewerLayoutPatience, Environment.Time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    public Partition PartitionOf(RegisterKey key) => _placement.PartitionOf(key);

    public IReadOnlyList<Partition> Partitions => _placement.Partitions;

    /// <exception cref="ArgumentException">The drive is not part of the layout.</exception>
    public DriveHandle HandleOf(DriveId id) => Drives.FirstOrDefault(drive => drive.Id == id)
        ?? throw new ArgumentException($"Drive {id} is not part of this store.", nameof(id));

    /// <summary>
    /// Switches to a newer layout. Operations in progress finish under the layout with which they began.
    /// </summary>
    /// <param name="next">
    /// A layout derived from the current one, possibly through several that this node skipped.
    /// </param>
    /// <param name="arrived">The drives that are new in that layout.</param>
    /// <returns>The former placement, and the drives that have left. The caller must dispose those drives.</returns>
    /// <exception cref="ArgumentException">
    /// The layout has fewer drives or a smaller width than the current one, or a new drive was not provided.
    /// </exception>
    public (StorePlacement Former, IReadOnlyList<IDrive> Left) TakeLayout(
        StoreLayout next, IReadOnlyList<IDrive> arrived)
    {
        StorePlacement former;
        List<IDrive> left = [];
        TaskCompletionSource taken;
        lock (_gate)
        {
            former = _placement;
            if (next.Drives.Count < former.Drives.Count || next.Width < former.Layout.Width)
            {
                throw new ArgumentException("The layout was not derived from this store's layout.", nameof(next));
            }

            List<DriveHandle> handles = [.. former.Drives];
            for (int number = 0; number < next.Drives.Count; number++)
            {
                LayoutDrive drive = next.Drives[number];
                bool isNew = number == handles.Count;
                if (isNew)
                {
                    handles.Add(NewHandle(number, drive.Id));
                }

                IDrive? gone = Fill(handles[number], drive, isNew, arrived);
                if (gone is not null)
                {
                    left.Add(gone);
                }
            }

            _placement = new StorePlacement(next, handles);
            (taken, _taken) = (_taken, NewSignal());
        }

        taken.TrySetResult();
        return (former, left);
    }

    // Continuations run inline, so that a waiter with a timeout is not sent to another thread first. This is safe
    // because the task is completed outside the lock.
    private static TaskCompletionSource NewSignal() => new();

    private DriveHandle NewHandle(int number, DriveId id)
    {
        DriveHandle handle = new(
            number,
            id,
            new DriveTiming(Environment.Time, Options.DriveDeadline),
            new PromiseRest(Environment.Time, Options.OperationDeadline));
        handle.Timing.AsideChanged = reason => AsideChanged(handle.Id, reason);
        return handle;
    }

    /// <returns>The drive that was removed from the place, or null.</returns>
    private static IDrive? Fill(DriveHandle place, LayoutDrive drive, bool isNew, IReadOnlyList<IDrive> arrived)
    {
        if (drive.Duty == LayoutDuty.Left)
        {
            IDrive? former = place.Drive;
            place.Attach(null);
            return former;
        }

        if (!isNew && place.Id == drive.Id)
        {
            return null;
        }

        IDrive given = arrived.FirstOrDefault(candidate => candidate.Id == drive.Id)
            ?? throw new ArgumentException($"Drive {drive.Id} is not among the new drives.", nameof(arrived));
        return place.Replace(given);
    }

    /// <summary>
    /// Returns the pieces of a value with their data IDs. The record omits the IDs, because the entry stores them.
    /// </summary>
    public IReadOnlyList<DataPiece> PiecesOf(RegisterKey key, ReadOnlyMemory<byte> body, IReadOnlyList<DataId> data)
    {
        if (data.Count == 0)
        {
            return [];
        }

        IReadOnlyList<DataPiece> pieces = Records.GetPieces(key.Space, body);
        DataPiece[] named = new DataPiece[Math.Min(pieces.Count, data.Count)];
        for (int index = 0; index < named.Length; index++)
        {
            named[index] = pieces[index] with { Id = data[index] };
        }

        return named;
    }

    /// <summary>Advances this node's clock past a ballot that a drive reported.</summary>
    /// <remarks>
    /// The drive refuses lower ballots, so a node that did not follow could not write until its clock reached that time.
    /// Dates do not follow: see RecordDates.
    /// </remarks>
    /// <returns>False if the ballot is so high that the clock would run out of dates, or if FutureBallots forbids it.</returns>
    public bool Follow(Ballot seen)
    {
        if (seen > MaxFollowed || FutureBallots?.MayFollow(seen) == false)
        {
            return false;
        }

        Clock.Observe(seen);
        return true;
    }

    /// <summary>Does what Follow does, but first excludes older releases from the cluster if the ballot requires that.</summary>
    public async ValueTask<bool> FollowAsync(Ballot seen, CancellationToken cancellationToken)
    {
        if (Follow(seen))
        {
            return true;
        }

        if (seen <= MaxFollowed)
        {
            await FutureBallots!.TryAllowAsync(cancellationToken);
        }

        return Follow(seen);
    }

    /// <summary>Stops background work, lets the commits in flight finish, and closes the drives.</summary>
    public async ValueTask DisposeAsync()
    {
        await Background.DisposeAsync();
        Array.ForEach(_watches, static watch => watch.Dispose());
        foreach (DriveHandle handle in Drives)
        {
            try
            {
                await (handle.Drive?.DisposeAsync() ?? default);
            }
            catch (IOException failure)
            {
                // Continue, because the other drives must still be closed.
                Background.NoteFailure(failure);
            }
        }
    }
}
