using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>The same step of writing shards on several drives: waits for all, but not for ever for the slow ones.</summary>
internal sealed class ShardCallRound(
    Partition partition,
    StoreEngine engine,
    int enough,
    Func<int, ValueTask<DriveFault>> call,
    Action<int, DriveFault>? onLate = null) : DriveRound<bool>(partition, engine)
{
    private readonly TimeSpan _patience = engine.Options.ShardWritePatience;

    // What the caller has seen of Succeeded must not grow behind its back.
    private bool _isClosed;

    /// <summary>Drives that did it in time.</summary>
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
        bool isRestNeeded = Partition.Acceptors(Succeeded).Count < enough && !Partition.Acceptors(Outstanding).IsEmpty;
        _isClosed = Succeeded.Count >= enough && !isRestNeeded && (age >= _patience || IsRestAside());
        return _isClosed;
    }

    // The next write leaves out a drive that is set aside anyway, so do not wait for it.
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

    // One that was given up has not come back from its call yet, and tells when it has.
    private void TellIfLate(int position, DriveFault fault)
    {
        if (_isClosed && !Succeeded.Contains(position) && !GivenUp.Contains(position))
        {
            onLate?.Invoke(position, fault);
        }
    }
}
