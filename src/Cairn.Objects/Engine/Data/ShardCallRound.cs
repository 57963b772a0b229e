using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Runs one step of a shard write on several drives. It waits for all of them, but only for a limited time for those
/// that hang or crawl.
/// </summary>
internal sealed class ShardCallRound(
    Partition partition,
    StoreEngine engine,
    int leastHolders,
    Func<int, ValueTask<DriveFault>> call,
    Action<int, DriveFault>? onLate = null) : DriveRound<bool>(partition, engine)
{
    private readonly TimeSpan _patience = engine.Options.ShardWritePatience;

    // Set when the round stops waiting for slow drives. Succeeded must not grow after the caller has seen it.
    private bool _isClosed;
    private TimeSpan? _enoughAt;

    /// <summary>The drives that completed the step in time.</summary>
    public PositionSet Succeeded { get; private set; }

    public bool IsFull { get; private set; }

    public bool IsCorrupt { get; private set; }

    public void Start(PositionSet positions) => Ask(positions);

    protected override DriveStep Step => DriveStep.WriteShard;

    protected override async ValueTask<DriveResult<bool>> CallAsync(int position)
    {
        DriveFault fault = await call(position);
        return fault == DriveFault.None ? true : fault;
    }

    protected override bool Assess()
    {
        foreach (int position in _isClosed ? PositionSet.None : Answered)
        {
            Succeeded = Replies[position].IsOk ? Succeeded.With(position) : Succeeded;
            IsFull |= Replies[position].Fault == DriveFault.Full;
            IsCorrupt |= Replies[position].Fault == DriveFault.Corrupt;
        }

        return false;
    }

    protected override bool AssessLate(TimeSpan age)
    {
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

    protected override void OnLateAnswer(int position, DriveResult<bool> reply) => onLate?.Invoke(position, reply.Fault);

    // A drive that was given up at the deadline is still in its call. OnLateAnswer reports it when the call returns.
    private void TellIfLate(int position, DriveFault fault)
    {
        if (_isClosed && !Succeeded.Contains(position) && !GivenUp.Contains(position))
        {
            onLate?.Invoke(position, fault);
        }
    }
}
