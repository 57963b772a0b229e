using Cairn.Primitives;
using Cairn.Primitives.Clocks;

namespace Cairn.Cluster.Membership;

/// <summary>
/// Runs membership for this node: tracks which nodes exist, their addresses, and how long each has been unresponsive.
/// </summary>
/// <remarks>
/// Purpose: membership serves routing and operations. It is a hint, and consistency must never depend on it. Two nodes
/// may see different members at the same moment, and a member that others consider failed may be writing to its drives.
/// Concurrency: thread-safe. Inputs are applied one at a time under a lock. Messages and changes are delivered outside
/// the lock, in order, by whichever caller gets there first.
/// Failure: membership stores nothing on the drives. Only the node's ID is stored, by the code that creates the agent.
/// </remarks>
public sealed class MembershipAgent : IDisposable
{
    // This is longer than the announcement of a departure takes if any member is listening.
    private static readonly TimeSpan FarewellTime = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly MembershipProtocol _protocol;
    private readonly IMembershipLink _link;
    private readonly IMembershipObserver? _observer;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly ITimer _timer;
    private readonly List<OutgoingMessage> _messages = [];
    private readonly List<MembershipChange> _changes = [];
    private TaskCompletionSource? _farewell;
    private TimeSpan? _farewellEnd;
    private TimeSpan _armedFor = TimeSpan.MaxValue;
    private volatile MembershipView _view;
    private bool _isDelivering;
    private bool _isDisposed;

    /// <param name="options">Options that pass their own validation.</param>
    /// <param name="self">The identity of this node.</param>
    /// <param name="link">Sends messages. Pass the messages that arrive to <see cref="Receive"/>.</param>
    /// <param name="observer">Is notified of changes. It may be null.</param>
    /// <param name="time">The node's clock. Members exchange the uncorrected clocks of their machines.</param>
    /// <param name="entropy">The source of randomness.</param>
    public MembershipAgent(
        MembershipOptions options,
        LocalMember self,
        IMembershipLink link,
        IMembershipObserver? observer,
        TimeProvider time,
        IEntropy entropy)
    {
        _protocol = new MembershipProtocol(options, self, entropy);
        _link = link;
        _observer = observer;
        _time = time.GetMachineClock();
        _started = _time.GetTimestamp();
        _timer = _time.CreateTimer(
            static agent => ((MembershipAgent)agent!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _view = _protocol.CreateView();
    }

    /// <summary>An immutable snapshot of the members as last known. Reading it is cheap.</summary>
    public MembershipView View => _view;

    /// <summary>Starts contacting the seeds and responding to messages. Call it once, when the link can send.</summary>
    public void Start() => Input(static (protocol, now) => protocol.Start(now));

    /// <summary>Announces that this node is ready to serve.</summary>
    public void Activate() => Input(static (protocol, now) => protocol.Activate(now));

    /// <summary>Replaces the metadata of this node; at most <see cref="MembershipLimits.MaxMetadataBytes"/>.</summary>
    public void SetMetadata(ReadOnlyMemory<byte> metadata) =>
        Input((protocol, now) => protocol.SetMetadata(metadata, now));

    /// <summary>
    /// Sets the ID of the deployment once it is known. From then on, messages from other deployments are refused.
    /// </summary>
    public void SetCluster(Guid cluster) => Input((protocol, _) => protocol.SetCluster(cluster));

    /// <summary>Handles a message from another node.</summary>
    /// <param name="message">The message. The agent keeps no reference to it.</param>
    public void Receive(ReadOnlySpan<byte> message)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _protocol.Receive(message, Now());
            Collect();
        }

        Deliver();
    }

    /// <summary>
    /// Announces that this node is leaving. The task completes when the announcement has been sent, which takes part of
    /// a gossip period, or after two seconds if no member is there to receive it. The agent keeps responding, so
    /// dispose it after the last request has ended.
    /// </summary>
    public Task LeaveAsync()
    {
        Task told = Task.CompletedTask;
        Input((protocol, now) =>
        {
            protocol.Leave(now);
            _farewell ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _farewellEnd ??= now.Elapsed + FarewellTime;
            told = _farewell.Task;
        });
        return told;
    }

    /// <summary>
    /// Reports that a connection to a node broke or was refused. The node is probed now instead of at its turn, and
    /// only the probe decides whether it is suspected. Frequent calls are harmless.
    /// </summary>
    /// <param name="address">The node's address, as in <see cref="MemberView.Address"/>.</param>
    public void Doubt(string address) => Input((protocol, now) => protocol.Doubt(address, now));

    /// <summary>Creates a status report for operators.</summary>
    public MembershipStatus GetStatus()
    {
        lock (_gate)
        {
            return _protocol.CreateStatus(Now());
        }
    }

    /// <summary>Returns what the clocks of the present members showed at one reading of the monotonic clock.</summary>
    internal (DateTimeOffset[] Times, long Timestamp) GetClocks()
    {
        lock (_gate)
        {
            return (_protocol.GetClockOrigins(), _started);
        }
    }

    /// <summary>
    /// Stops all messages. Unless <see cref="LeaveAsync"/> was called first, the other nodes see a failure.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _farewell?.TrySetResult();
        }

        _timer.Dispose();
    }

    private void Tick() => Input((protocol, now) =>
    {
        _armedFor = TimeSpan.MaxValue;
        protocol.Tick(now);
    });

    private void Input(Action<MembershipProtocol, Instant> input)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            input(_protocol, Now());
            Collect();
        }

        Deliver();
    }

    private Instant Now() => new(_time.GetElapsedTime(_started), _time.GetUtcNow());

    private void Collect()
    {
        _messages.AddRange(_protocol.Outgoing);
        _protocol.Outgoing.Clear();
        _changes.AddRange(_protocol.Changes);
        _protocol.Changes.Clear();
        if (_protocol.IsViewStale)
        {
            _protocol.IsViewStale = false;
            _view = _protocol.CreateView();
        }

        if (_protocol.Due != _armedFor && _protocol.Due != TimeSpan.MaxValue)
        {
            _armedFor = _protocol.Due;
            // Timers count whole milliseconds. If the wait were rounded down, the timer would fire repeatedly during
            // the last millisecond.
            double waitMs = Math.Ceiling((_armedFor - _time.GetElapsedTime(_started)).TotalMilliseconds);
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(0, waitMs)), Timeout.InfiniteTimeSpan);
        }
    }

    // The caller that delivers continues until nothing is left, so whatever other callers add meanwhile is delivered
    // afterwards, in order.
    private void Deliver()
    {
        while (TryTake(out OutgoingMessage[] messages, out MembershipChange[] changes))
        {
            try
            {
                foreach (OutgoingMessage message in messages)
                {
                    _link.Send(message.Address, message.Bytes);
                }

                foreach (MembershipChange change in changes)
                {
                    _observer?.OnChange(change);
                }
            }
            finally
            {
                lock (_gate)
                {
                    _isDelivering = false;
                }
            }
        }
    }

    private bool TryTake(out OutgoingMessage[] messages, out MembershipChange[] changes)
    {
        lock (_gate)
        {
            bool isAllSent = !_isDelivering && _messages.Count == 0;
            if (isAllSent && (_protocol.IsSelfTold || _time.GetElapsedTime(_started) >= _farewellEnd))
            {
                _farewell?.TrySetResult();
            }

            bool mayTake = !_isDelivering && (_messages.Count > 0 || _changes.Count > 0);
            messages = mayTake ? [.. _messages] : [];
            changes = mayTake ? [.. _changes] : [];
            if (mayTake)
            {
                _isDelivering = true;
                _messages.Clear();
                _changes.Clear();
            }

            return mayTake;
        }
    }
}
