namespace Cairn.Drives.Os.Scheduling;

/// <summary>The calls of one lane: those that wait, and the cost of those that run.</summary>
/// <remarks>
/// Purpose: calls of the same kind and share form a flow, which keeps their order. Flows take turns in proportion to
/// their shares, so a sync does not wait behind all large writes, nor a rebuild behind all reads of a scrub.
/// Concurrency: the scheduler's lock guards it.
/// See: Goyal, Vin and Cheng, Start-time Fair Queueing (1996).
/// </remarks>
internal sealed class LaneQueue
{
    // There is at most one flow for each kind and percentage.
    private readonly List<Flow> _flows = [];
    private double _now;

    public int Waiting { get; private set; }

    /// <summary>The sum of the costs of the running calls.</summary>
    public long Load { get; private set; }

    public bool IsActive => Waiting != 0 || Load != 0;

    public double LastEndMs { get; private set; } = double.NegativeInfinity;

    public double LastSyncTurnMs { get; set; } = double.NegativeInfinity;

    /// <summary>The highest share among the waiting and running calls.</summary>
    public int Share
    {
        get
        {
            int share = 0;
            foreach (Flow flow in _flows)
            {
                share = flow.Running + flow.Calls.Count == 0 ? share : Math.Max(share, flow.Share);
            }

            return share;
        }
    }

    public void Add(ScheduledCall call)
    {
        Flow flow = EnsureFlow(call);
        flow.Tag = Math.Max(flow.Tag, _now);
        flow.Calls.Enqueue(call);
        Waiting++;
    }

    /// <summary>Removes the call whose turn it is. At least one must be waiting.</summary>
    public ScheduledCall Take()
    {
        Flow? next = null;
        foreach (Flow flow in _flows)
        {
            if (flow.Calls.Count != 0 && (next is null || flow.Tag < next.Tag))
            {
                next = flow;
            }
        }

        _now = next!.Tag;
        return Take(next);
    }

    /// <summary>Removes the next call of the same flow out of turn, if there is one.</summary>
    public ScheduledCall? TryTakeLike(ScheduledCall call) =>
        EnsureFlow(call) is { Calls.Count: not 0 } flow ? Take(flow) : null;

    public void NoteStart(ScheduledCall call)
    {
        EnsureFlow(call).Running++;
        Load += call.Cost;
    }

    public void NoteEnd(ScheduledCall call, double nowMs)
    {
        EnsureFlow(call).Running--;
        Load -= call.Cost;
        LastEndMs = nowMs;
    }

    private ScheduledCall Take(Flow flow)
    {
        ScheduledCall call = flow.Calls.Dequeue();
        flow.Tag += (double)call.Cost / Math.Max(flow.Share, 1);
        Waiting--;
        return call;
    }

    private Flow EnsureFlow(ScheduledCall call)
    {
        foreach (Flow flow in _flows)
        {
            if (flow.Kind == call.Kind && flow.Share == call.Share)
            {
                return flow;
            }
        }

        _flows.Add(new Flow(call.Kind, call.Share));
        return _flows[^1];
    }

    private sealed class Flow(DeviceCallKind kind, int share)
    {
        public DeviceCallKind Kind => kind;

        public int Share => share;

        public Queue<ScheduledCall> Calls { get; } = new();

        public int Running { get; set; }

        public double Tag { get; set; }
    }
}
