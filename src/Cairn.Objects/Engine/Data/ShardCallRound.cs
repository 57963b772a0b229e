using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Runs one step of a shard write on several drives. It waits for all of them, but only for a limited time for those
/// that hang or crawl. The last step may also leave slow nodes behind, whose calls then continue.
/// </summary>
internal sealed class ShardCallRound(
    Partition partition,
    StoreEngine engine,
    int leastHolders,
    Func<int, ValueTask<DriveFault>> call,
    Action<int, DriveFault>? onLate = null) : DriveRound<bool>(partition, engine)
{
    // On a saturated cluster, the last of equal drives can need this many times longer than the others. Leaving it behind
    // would only add work.
    private const int GraceFactor = 2;

    private static readonly TimeSpan MinGrace = TimeSpan.FromMilliseconds(10);

    private readonly TimeSpan _patience = engine.Options.ShardWritePatience;
    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly long _began = engine.Environment.Time.GetTimestamp();
    private ITimer? _grace;

    // Set when the round stops waiting for slow drives. Succeeded must not grow after the caller has seen it.
    private bool _isClosed;
    private volatile bool _isGraceOver;
    private TimeSpan? _enoughAt;

    /// <summary>The drives that completed the step in time.</summary>
    public PositionSet Succeeded { get; private set; }

    /// <summary>Returns false while a position's calls are only queued, because its drive has yet to create the shard.</summary>
    public required Func<int, bool> IsCreated { get; init; }

    /// <summary>Once this many drives have succeeded, the others may be left behind. By default, none is.</summary>
    public int SafeHolders { get; init; } = int.MaxValue;

    /// <summary>Decides whether the round may end without these drives. It is called under the lock, until it returns true.</summary>
    public Func<PositionSet, bool> TryLeave { get; init; } = static _ => false;

    /// <summary>The drives that were left behind. The round reports nothing more about them.</summary>
    public PositionSet Left { get; private set; }

    public bool IsFull { get; private set; }

    public bool IsCorrupt { get; private set; }

    public void Start(PositionSet positions) => Ask(positions);

    protected override DriveStep Step => DriveStep.WriteShard;

    protected override async ValueTask<DriveResult<bool>> CallAsync(int position)
    {
        DriveFault fault = await call(position);
        return fault == DriveFault.None ? true : fault;
    }

    protected override bool IsFromDrive(int position) => IsCreated(position);

    protected override bool Assess()
    {
        foreach (int position in _isClosed ? PositionSet.None : Answered)
        {
            Succeeded = Replies[position].IsOk ? Succeeded.With(position) : Succeeded;
            IsFull |= Replies[position].Fault == DriveFault.Full;
            IsCorrupt |= Replies[position].Fault == DriveFault.Corrupt;
        }

        if (_grace is null && !Outstanding.IsEmpty && IsSafe())
        {
            TimeSpan grace = GraceFactor * _time.GetElapsedTime(_began);
            _grace = _time.CreateTimer(
                static round => ((ShardCallRound)round!).EndGrace(), this, grace > MinGrace ? grace : MinGrace, Timeout.InfiniteTimeSpan);
        }

        return false;
    }

    protected override void OnFinished() => _grace?.Dispose();

    protected override bool AssessLate(TimeSpan age)
    {
        if (_isGraceOver && TryLeave(Outstanding))
        {
            Left = Outstanding;
            _isClosed = true;
            return true;
        }

        // A drive that is being rebuilt cannot take the place of a slow drive in the quorum.
        bool isRestNeeded = !IsEnough(Partition.Acceptors(Succeeded)) && !Partition.Acceptors(Outstanding).IsEmpty;
        if (!IsEnough(Succeeded) || isRestNeeded)
        {
            return false;
        }

        // If the others took long too, the last drive is not at fault.
        _enoughAt ??= age;
        _isClosed = IsRestAside() || (age >= _patience && age >= 2 * _enoughAt && !IsAnyQueued(age));
        return _isClosed;
    }

    private bool IsEnough(PositionSet holders) => Partition.Quorums.CanWrite(holders, leastHolders);

    private bool IsSafe() => Succeeded.Count >= SafeHolders && IsEnough(Partition.Acceptors(Succeeded));

    private void EndGrace()
    {
        _isGraceOver = true;
        Settle(_time.GetElapsedTime(_began));
    }

    // A dropped shard must be restored later, which costs the busy drives far more than writing it now.
    private bool IsAnyQueued(TimeSpan age)
    {
        foreach (int position in Outstanding)
        {
            if (Partition.Drives[position].Timing.QueueOf(Call).IsMoving(age)
                && !CrawlRule.IsCrawling(Partition, position, Succeeded, Call))
            {
                return true;
            }
        }

        return !FindBusy(age).IsEmpty;
    }

    // Do not wait for a quarantined drive, because the next write skips it anyway.
    private bool IsRestAside()
    {
        foreach (int position in Outstanding)
        {
            if (!Partition.Drives[position].IsAside)
            {
                return false;
            }
        }

        return true;
    }

    protected override void OnAnswer(int position, DriveResult<bool> reply) => TellIfLate(position, reply.Fault);

    protected override void OnLateAnswer(int position, DriveResult<bool> reply)
    {
        if (!Left.Contains(position))
        {
            onLate?.Invoke(position, reply.Fault);
        }
    }

    // A drive that was given up at the deadline is still in its call. OnLateAnswer reports it when the call returns.
    private void TellIfLate(int position, DriveFault fault)
    {
        if (_isClosed && !(Succeeded | GivenUp | Left).Contains(position))
        {
            onLate?.Invoke(position, fault);
        }
    }
}
