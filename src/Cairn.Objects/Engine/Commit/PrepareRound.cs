using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Phase 1: asks the drives of a partition for a promise and for their entries.</summary>
/// <remarks>
/// The round waits for every drive that responds in reasonable time, not just for R drives. The more drives respond,
/// the fewer values look as if they might have been chosen. Quarantined drives are skipped until their responses are
/// needed (HearMoreAsync). The round then waits for them, and for the slow drives, up to the deadline.
/// </remarks>
internal sealed class PrepareRound(
    Partition partition, RegisterKey key, Ballot ballot, VersionId? slot, StoreEngine engine)
    : DriveRound<PrepareReply>(partition, engine)
{
    private static readonly TimeSpan GraceStep = TimeSpan.FromMilliseconds(50);

    private readonly StoreEngine _engine = engine;
    private TaskCompletionSource? _nextAnswer;

    public Ballot Ballot => ballot;

    /// <summary>The coordinator has the data of its own proposal, and completes it however few drives hold it.</summary>
    public bool HasData { get; init; }

    /// <summary>The ballot that the next attempt must exceed, usually because a drive has promised it.</summary>
    public Ballot Highest { get; private set; }

    /// <summary>
    /// The drives that have just chosen a value whose commit is held back. The round waits for a write quorum of them,
    /// because nothing else shows that the value is certain.
    /// </summary>
    public PositionSet Awaited { get; init; }

    public void Start() => Ask(Partition.Reachable() | Awaited);

    public ReplicaViews ToViews()
    {
        ReplicaViews views = new(key, slot, Partition, _engine.Records)
        {
            IsPromised = true,
            RulingBallot = HasData ? Ballot.Zero : ballot,
        };
        AddTo(views);
        return views;
    }

    /// <summary>Waits for one more of the slow or quarantined drives, and adds its entries to the views.</summary>
    /// <returns>False if no drive is left that may respond, or if the next attempt needs a higher ballot.</returns>
    public ValueTask<bool> HearMoreAsync(ReplicaViews views, CancellationToken cancellationToken)
    {
        Ask(Partition.ReachableAtAll());
        return views.WantedBallot is { } grace
            ? AwaitGraceAsync(views, grace, cancellationToken)
            : HearSlowAsync(views, cancellationToken);
    }

    /// <summary>Like <see cref="HearMoreAsync"/>, but waits only for drives that have already been asked.</summary>
    public async ValueTask<bool> HearSlowAsync(ReplicaViews views, CancellationToken cancellationToken)
    {
        int heard = views.Heard.Count;
        while (true)
        {
            TaskCompletionSource answer;
            lock (Gate)
            {
                AddTo(views);
                if (views.Heard.Count > heard || Outstanding.IsEmpty || Highest > Ballot)
                {
                    return views.Heard.Count > heard;
                }

                answer = _nextAnswer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            await WaitAsync(answer, cancellationToken);
        }
    }

    protected override DriveStep Step => DriveStep.Prepare;

    protected override ValueTask<DriveResult<PrepareReply>> CallAsync(int position) =>
        Partition.Drives[position].PrepareAsync(key, ballot, slot);

    protected override bool Assess()
    {
        foreach (int position in Answered)
        {
            if (Replies[position] is { IsOk: true, Value: { IsPromised: false } refusal } && refusal.Highest > Highest)
            {
                Highest = refusal.Highest;
            }
        }

        return false;
    }

    // Ask the quarantined drives before giving up on the quorum.
    protected override PositionSet NextToAsk() =>
        Partition.Quorums.CanRead(FindPromises() | Outstanding) ? default : Partition.ReachableAtAll();

    protected override bool AssessLate(TimeSpan age)
    {
        PositionSet promises = FindPromises();
        if (!Partition.Quorums.CanWrite(promises & Awaited) && Partition.Quorums.CanWrite((promises | Outstanding) & Awaited))
        {
            return false;
        }

        return Partition.Quorums.CanRead(promises) || !Partition.Quorums.CanRead(promises | Outstanding);
    }

    protected override void OnAnswer(int position, DriveResult<PrepareReply> reply)
    {
        TaskCompletionSource? answer;
        lock (Gate)
        {
            answer = _nextAnswer;
        }

        answer?.TrySetResult();
    }

    // Safety needs only the higher ballot. The wait keeps the clock from running ahead, and lets a slow writer finish.
    private async ValueTask<bool> AwaitGraceAsync(ReplicaViews views, Ballot grace, CancellationToken cancellationToken)
    {
        int heard = views.Heard.Count;
        for (TimeSpan waited = TimeSpan.Zero; ; waited += GraceStep)
        {
            lock (Gate)
            {
                AddTo(views);
                if (views.Heard.Count > heard || Highest > Ballot)
                {
                    return views.Heard.Count > heard;
                }

                if (waited >= SpareShards.Grace || _engine.Clock.LeadOf(grace) <= TimeSpan.Zero)
                {
                    Highest = grace;
                    return false;
                }
            }

            await Task.Delay(GraceStep, _engine.Environment.Time, cancellationToken);
        }
    }

    private void AddTo(ReplicaViews views)
    {
        lock (Gate)
        {
            foreach (int position in Answered - views.Heard)
            {
                if (Replies[position] is { IsOk: true, Value: { IsPromised: true, View: { } view } })
                {
                    views.Add(position, view);
                }
            }
        }
    }

    private PositionSet FindPromises()
    {
        PositionSet promises = default;
        foreach (int position in Answered)
        {
            if (Replies[position] is { IsOk: true, Value: { IsPromised: true, View.IsVoting: true } })
            {
                promises = promises.With(position);
            }
        }

        return promises;
    }
}
