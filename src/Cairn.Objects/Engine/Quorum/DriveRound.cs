using Cairn.Drives;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Sends one request to several drives of a partition, and is decided as soon as enough of them have responded.
/// </summary>
/// <remarks>
/// Purpose: all quorum calls share this pattern: ask the drives, count the responses, decide early, and let the
/// remaining calls finish in the background.
/// Invariants: once IsDecided is true, it stays true. Each drive that is asked gets exactly one result: its response,
/// or Timeout at the deadline. A response after the deadline is passed to OnLateAnswer.
/// Concurrency: responses arrive on any thread. One lock guards all state, and hooks that may call other code run
/// outside it.
/// </remarks>
internal abstract class DriveRound<TReply> : WatchedRound
{
    private readonly RoundWatch _watch;
    private readonly BackgroundWork _background;
    private readonly TimeSpan _deadline;
    private readonly DriveTimeline? _timeline = DriveTimeline.Current;
    private RoundPace _pace;
    private TaskCompletionSource? _waiter;

    protected DriveRound(Partition partition, StoreEngine engine)
    {
        Partition = partition;
        _watch = engine.Watch;
        _background = engine.Background;
        _deadline = engine.Options.DriveDeadline;
        _pace = new RoundPace(partition, engine.Environment.Time);
        Replies = new DriveResult<TReply>[partition.Width];
    }

    public Partition Partition { get; }

    protected Lock Gate { get; } = new();

    /// <summary>The responses by position. Only those of the positions in Answered are valid.</summary>
    public DriveResult<TReply>[] Replies { get; }

    public PositionSet Asked { get; private set; }

    public PositionSet Answered { get; private set; }

    public PositionSet Outstanding => Asked - Answered;

    /// <summary>
    /// The drives for which the round recorded Timeout at the deadline. Their calls may still be in flight.
    /// </summary>
    public PositionSet GivenUp { get; private set; }

    public bool IsDecided { get; private set; }

    /// <summary>Asks drives that were not asked yet.</summary>
    protected void Ask(PositionSet positions)
    {
        PositionSet fresh;
        bool isFirst;
        lock (Gate)
        {
            fresh = positions - Asked;
            isFirst = Asked.IsEmpty;
            Asked |= fresh;
            if (isFirst)
            {
                Call = DriveCalls.Of(Step).InScope();
                _pace.Begin(fresh, Call);
            }
        }

        foreach (int position in fresh)
        {
            _timeline?.NoteCall(Step, Partition.Drives[position].Id, isSubstitute: !isFirst);
            _ = AskAsync(position);
        }

        bool isIdle;
        lock (Gate)
        {
            isIdle = Outstanding.IsEmpty;
            IsDecided |= isFirst && Asked.IsEmpty;
        }

        if (!isIdle)
        {
            _watch.Add(this);
            // The last response may have arrived between the check above and the call of Add.
            LeaveWatchIfIdle();
        }
    }

    /// <summary>Waits until the round is decided. Returns at once if it already is.</summary>
    /// <exception cref="OperationCanceledException">
    /// The caller canceled the wait. The round continues without it.
    /// </exception>
    public ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource waiter;
        lock (Gate)
        {
            if (IsDecided)
            {
                return ValueTask.CompletedTask;
            }

            // Responses arrive on the drives' threads, which must not be held up by running the caller's continuation.
            waiter = _waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        return cancellationToken.CanBeCanceled
            ? WaitAsync(waiter, cancellationToken)
            : new ValueTask(waiter.Task);
    }

    public override void OnTime(TimeSpan age)
    {
        if (age >= _deadline)
        {
            foreach (int position in Outstanding)
            {
                Report(position, DriveFault.Timeout, isGivenUp: true);
            }
        }
        else
        {
            _pace.NoteWaiting(Outstanding, age);
            Settle(age);
        }
    }

    /// <summary>The kind of the round's calls. It is set when the first drives are asked.</summary>
    protected DriveCall Call { get; private set; }

    /// <summary>Returns the outstanding drives that are merely busy, so that their responses will come.</summary>
    protected PositionSet FindBusy(TimeSpan age)
    {
        PositionSet busy = default;
        foreach (int position in Outstanding)
        {
            Replica drive = Partition.Drives[position];
            busy = !drive.IsAside && drive.Timing.IsBusy(Call, age) ? busy.With(position) : busy;
        }

        return busy;
    }

    protected abstract DriveStep Step { get; }

    protected abstract ValueTask<DriveResult<TReply>> CallAsync(int position);

    /// <summary>
    /// Returns whether the caller can stop waiting. It is called under the lock after every response.
    /// </summary>
    protected abstract bool Assess();

    /// <summary>
    /// Returns the drives to ask as substitutes. It is called under the lock after a response that did not decide the
    /// round.
    /// </summary>
    protected virtual PositionSet NextToAsk() => default;

    /// <summary>
    /// Returns whether to continue without the outstanding drives. It is called under the lock, repeatedly, once the
    /// straggler delay has passed.
    /// </summary>
    protected abstract bool AssessLate(TimeSpan age);

    /// <summary>Returns false if a successful call has not reached its drive yet. It is called under the lock.</summary>
    protected virtual bool IsFromDrive(int position) => true;

    /// <summary>Called outside the lock when the last response has arrived.</summary>
    protected virtual void OnFinished()
    {
    }

    /// <summary>
    /// Called outside the lock when the round is decided and drives are still outstanding after the straggler delay.
    /// </summary>
    protected virtual void OnStraggling(TimeSpan age)
    {
    }

    /// <summary>
    /// Called outside the lock with each drive's result: its response, or Timeout if it was given up at the deadline.
    /// </summary>
    protected virtual void OnAnswer(int position, DriveResult<TReply> reply)
    {
    }

    /// <summary>Called outside the lock for a response that arrives after the drive was given up.</summary>
    protected virtual void OnLateAnswer(int position, DriveResult<TReply> reply)
    {
    }

    /// <exception cref="OperationCanceledException">The caller canceled the wait.</exception>
    protected static async ValueTask WaitAsync(TaskCompletionSource waiter, CancellationToken cancellationToken)
    {
        await using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (state, token) => ((TaskCompletionSource)state!).TrySetCanceled(token), waiter);
        await waiter.Task;
    }

    private async Task AskAsync(int position)
    {
        DriveResult<TReply> reply;
        try
        {
            reply = await CallAsync(position);
        }
#pragma warning disable CA1031 // No caller awaits this call. A bug is recorded, and fails only this drive's call.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _background.NoteFailure(failure);
            reply = DriveFault.Io;
        }

        Report(position, reply);
    }

    private void Report(int position, DriveResult<TReply> reply, bool isGivenUp = false)
    {
        bool isLate;
        bool isFinished = false;
        PositionSet next = default;
        TaskCompletionSource? waiter = null;
        lock (Gate)
        {
            isLate = Answered.Contains(position);
            if (!isLate)
            {
                _timeline?.NoteAnswer(Step, Partition.Drives[position].Id, reply.Fault);
                Replies[position] = reply;
                Answered = Answered.With(position);
                GivenUp = isGivenUp ? GivenUp.With(position) : GivenUp;
                if (reply.IsOk)
                {
                    _pace.NoteAnswer(position, IsFromDrive(position));
                }

                bool isEnough = Assess();
                if (!IsDecided && !isEnough)
                {
                    next = NextToAsk() - Asked;
                    Asked |= next;
                }
                else
                {
                    waiter = Decide();
                }

                isFinished = Outstanding.IsEmpty;
                waiter = isFinished ? waiter ?? Decide() : waiter;
            }
        }

        if (isLate)
        {
            OnLateAnswer(position, reply);
            return;
        }

        waiter?.TrySetResult();
        OnAnswer(position, reply);
        foreach (int substitute in next)
        {
            _timeline?.NoteCall(Step, Partition.Drives[substitute].Id, isSubstitute: true);
            _ = AskAsync(substitute);
        }

        if (isFinished)
        {
            _watch.Remove(this);
            OnFinished();
        }
    }

    private TaskCompletionSource? Decide()
    {
        IsDecided = true;
        return _waiter;
    }

    /// <summary>Decides the round if it may continue without the outstanding drives.</summary>
    protected void Settle(TimeSpan age)
    {
        TaskCompletionSource? waiter;
        bool isDecided;
        lock (Gate)
        {
            waiter = !IsDecided && AssessLate(age) ? Decide() : null;
            isDecided = IsDecided;
        }

        waiter?.TrySetResult();
        if (isDecided)
        {
            OnStraggling(age);
        }
    }

    private void LeaveWatchIfIdle()
    {
        bool isIdle;
        lock (Gate)
        {
            isIdle = Outstanding.IsEmpty;
        }

        if (isIdle)
        {
            _watch.Remove(this);
        }
    }
}
