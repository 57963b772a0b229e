using Cairn.Drives;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>A read that asks a substitute when a drive is late, unless that would only add to an overload.</summary>
/// <remarks>
/// Rules:
/// (1) If the late drive's queue moves, the substitute must be much quicker, and the hedge is charged to the late
/// drive's budget at once. A drive that is slow, and not merely busy, needs no budget.
/// (2) If the queue stands still, the substitute must be expected to take less time than the call has waited. The hedge
/// is charged only if the late call succeeds after all, so a drive that hangs never exhausts its budget. Without
/// budget, the call must have waited longer than any recent one.
/// (3) If the queue stands still after the longest hedge delay, any substitute is asked, unless only the link is full.
/// (4) A drive that seeks is not late before it can have read ahead, because a hedge would repeat all of that.
/// See: Dean and Barroso, "The Tail at Scale", 2013.
/// </remarks>
internal abstract class HedgedRound<TReply>(Partition partition, StoreEngine engine)
    : DriveRound<TReply>(partition, engine)
{
    private TimeSpan _delay;
    private long _waitBegan;
    private long _hedged;
    private PositionSet _first;
    private PositionSet _stalled;

    protected StoreEngine Engine { get; } = engine;

    /// <summary>The drives on which the round no longer counts, although their responses are still used.</summary>
    protected PositionSet Late { get; private set; }

    /// <summary>The drives that may still be asked as substitutes.</summary>
    protected abstract PositionSet Spare { get; }

    /// <summary>The time that a busy hard disk may need for what it reads ahead of this call.</summary>
    protected virtual TimeSpan ReadAheadTime => TimeSpan.Zero;

    /// <summary>Waits until the round is decided, and asks substitutes for late drives meanwhile.</summary>
    /// <param name="isOpening">The drives must open a shard before they can read it.</param>
    /// <param name="cancellationToken">Ends the wait, but not the round.</param>
    public async ValueTask WaitHedgedAsync(bool isOpening, CancellationToken cancellationToken)
    {
        _first = Asked;
        _delay = ComputeDelay(isOpening);
        _waitBegan = Engine.Environment.Time.GetTimestamp();
        _hedged = _waitBegan;

        // The timer repeats, because a queue may stop moving, and because the substitute may be late too.
        TimeSpan period = new(Math.Max(DriveTiming.MinHedgeDelay.Ticks, _delay.Ticks / 4));
        using ITimer timer = Engine.Environment.Time.CreateTimer(
            static state => ((HedgedRound<TReply>)state!).Hedge(), this, _delay, period);
        await WaitAsync(cancellationToken);
    }

    /// <summary>Returns the drives to ask in place of the late ones. It is called under the lock.</summary>
    protected abstract PositionSet ReplaceLate();

    protected override void OnAnswer(int position, DriveResult<TReply> reply)
    {
        if (reply.IsOk && _stalled.Contains(position))
        {
            Partition.Drives[position].Timing.QueueOf(Call).ChargeHedge();
        }
    }

    private TimeSpan ComputeDelay(bool isOpening)
    {
        TimeSpan delay = DriveTiming.MinHedgeDelay;
        foreach (int position in Outstanding)
        {
            TimeSpan late = Partition.Drives[position].Timing.HedgeDelayOf(Call, isOpening);
            delay = late > delay ? late : delay;
        }

        // A drive that crawls must not teach its readers to wait for it.
        if (delay > ReadBalance.Factor * DriveTiming.MinHedgeDelay
            && new ReadBalance(Partition, Call).FindQuickest(Spare) is { } other)
        {
            TimeSpan limit = ReadBalance.Factor * Partition.Drives[other].Timing.HedgeDelayOf(Call, isOpening);
            delay = limit < delay ? limit : delay;
        }

        return delay;
    }

    private void Hedge()
    {
        TimeProvider time = Engine.Environment.Time;
        PositionSet more;
        lock (Gate)
        {
            if (IsDecided)
            {
                return;
            }

            foreach (int position in Outstanding - Late)
            {
                bool isFirst = _first.Contains(position);
                TimeSpan age = time.GetElapsedTime(isFirst ? _waitBegan : _hedged);
                if (isFirst || age >= _delay)
                {
                    Judge(position, age);
                }
            }

            more = Late.IsEmpty ? default : ReplaceLate();
            if (more.IsEmpty)
            {
                return;
            }

            _hedged = time.GetTimestamp();
        }

        Ask(more);
    }

    private void Judge(int position, TimeSpan age)
    {
        DriveTiming timing = Partition.Drives[position].Timing;
        if (age < ReadAheadTime && timing.HasSlowReads) // (4)
        {
            return;
        }

        CallQueue queue = timing.QueueOf(Call);
        ReadBalance balance = new(Partition, Call);
        int? other = balance.FindQuickest(Spare);
        bool isSlow = other is not null && balance.IsMuchSlower(position, other.Value);
        if (queue.IsMoving(age))
        {
            // (1)
            if (other is not null && balance.IsMuchBusier(position, other.Value) && (isSlow || queue.HasHedgeBudget))
            {
                Late = Late.With(position);
                queue.ChargeHedge();
            }

            return;
        }

        bool isQuicker = other is null || balance.GetWait(other.Value) < age;
        bool isAffordable = isSlow || queue.HasHedgeBudget || !queue.IsUsual(age);
        if ((isQuicker && isAffordable) || (age >= DriveTiming.MaxHedgeDelay && !Partition.Drives[position].IsKeepingUp())) // (2), (3)
        {
            Late = Late.With(position);
            _stalled = _stalled.With(position);
            if (!Call.IsBackground())
            {
                timing.NoteLate();
            }
        }
    }
}
