using System.Text;
using Cairn.Cluster.Membership.Detection;
using Cairn.Cluster.Membership.Messages;
using Cairn.Primitives;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Membership;

/// <summary>
/// The membership protocol as a state machine. Its inputs are messages, time and local commands, and its outputs are
/// messages and changes.
/// </summary>
/// <remarks>
/// Purpose: each node learns which members exist and which are unresponsive, without a coordinator, and at a cost per
/// node that does not grow with the number of nodes.
/// (1) In every probe period, the node pings one member, in a random round-robin order.
/// (2) If no response arrives in time, it pings the member again and asks some other members to ping it too.
/// (3) If there is still no response, it suspects the member.
/// (4) The suspicion spreads like any other update. It also reaches the suspect, which refutes it with a higher
/// incarnation.
/// (5) A suspect that does not refute the suspicion in time is declared failed.
/// (6) Updates ("news") are piggybacked on pings and responses, and are sent in rounds of gossip, a limited number of
/// times.
/// (7) In every heartbeat period, the node exchanges its full state with one member, which repairs whatever gossip
/// lost.
/// (8) The node keeps contacting failed members, and seeds at which no member is present, so that the two halves of a
/// partitioned cluster find each other again.
/// Invariants: the state of a member only advances, in the order (incarnation, run, liveness). Merging is therefore
/// commutative, associative and idempotent, and nodes that exchange their full state agree. Only a node itself
/// increases its incarnation. A leaving member is never suspected.
/// Concurrency: one caller at a time. Inputs only change the state, and the caller sends the messages in Outgoing.
/// Failure: nothing is persisted. A restarted node learns its previous incarnation from another member and exceeds it.
/// See: Das, Gupta, Motivala, "SWIM", 2002; Dadgar, Phillips, Currey, "Lifeguard", 2018; docs/design/membership.md.
/// </remarks>
internal sealed partial class MembershipProtocol
{
    // If an input arrives this long after the earliest timer was due, this node was paused. It must not suspect other
    // members because of anything that it missed during the pause.
    private static readonly TimeSpan PauseThreshold = TimeSpan.FromMilliseconds(500);

    private readonly MembershipOptions _options;
    private readonly RandomChoice _random;
    private readonly string[] _seeds;
    private readonly Dictionary<NodeId, Member> _members = [];
    private readonly LocalHealth _health = new();
    private readonly NewsQueue _news = new();
    private MemberRecord _self;
    private Guid _cluster;
    private bool _isStarted;
    private uint _sequence;
    private TimeSpan _nextProbe;
    private TimeSpan _nextGossip;
    private TimeSpan _nextHeartbeat;
    private TimeSpan _nextCall;

    public MembershipProtocol(MembershipOptions options, LocalMember self, IEntropy entropy)
    {
        Check.Invariant(options.Validate().Count == 0);
        Check.Invariant(self.Id != default && self.Address.Length > 0);
        Check.Invariant(self.Metadata.Length <= MembershipLimits.MaxMetadataBytes);
        foreach (string text in (string[])[self.Address, self.PublicAddress, self.Zone, self.ProgramVersion])
        {
            Check.Invariant(Encoding.UTF8.GetByteCount(text) <= MembershipLimits.MaxTextBytes);
        }

        _options = options;
        _random = new RandomChoice(entropy);
        _seeds = [.. self.Seeds.Where(seed => seed != self.Address).Distinct()];
        _cluster = self.Cluster;
        _sequence = (uint)(entropy.NextUInt64() >> 32);
        _self = new MemberRecord
        {
            Id = self.Id,
            Run = entropy.NextUInt64(),
            Incarnation = 1,
            State = NodeState.Starting,
            Protocol = MessageCodec.Version,
            Address = self.Address,
            PublicAddress = self.PublicAddress,
            Zone = self.Zone,
            ProgramVersion = self.ProgramVersion,
            Metadata = self.Metadata.ToArray(),
        };
    }

    public MembershipCounters Counters { get; } = new();

    /// <summary>Messages that the caller sends, in order, and then clears.</summary>
    public List<OutgoingMessage> Outgoing { get; } = [];

    /// <summary>Events that the caller announces, in order, and then clears.</summary>
    public List<MembershipChange> Changes { get; } = [];

    /// <summary>True if the view must be created again. The caller resets it.</summary>
    public bool IsViewStale { get; set; } = true;

    /// <summary>The latest time at which Tick must be called.</summary>
    public TimeSpan Due { get; private set; } = TimeSpan.MaxValue;

    /// <summary>True once this node's latest record has been gossiped the required number of times.</summary>
    public bool IsSelfTold => !_news.Contains(_self.Id);

    /// <summary>Starts contacting the seeds and responding to messages.</summary>
    public void Start(Instant now)
    {
        _isStarted = true;
        _nextProbe = now.Elapsed + _random.PartOf(_options.ProbePeriod);
        _nextGossip = now.Elapsed + _random.PartOf(_options.GossipPeriod);
        _nextHeartbeat = now.Elapsed + _random.PartOf(_options.HeartbeatPeriod);
        _nextCall = now.Elapsed + _options.GossipPeriod;
        if (_seeds.Length == 0)
        {
            ChangeSelf(_self with { State = NodeState.Joining }, now);
        }

        foreach (string seed in _random.Take([.. _seeds], FirstCalls))
        {
            Call(seed, now);
        }

        ComputeDue();
    }

    /// <summary>Performs all work that is due.</summary>
    public void Tick(Instant now)
    {
        AbsorbPause(now);
        StepProbes(now);
        StepRelays(now);
        ExpireSuspicions(now);
        if (now.Elapsed >= _nextProbe)
        {
            TimeSpan slowdown = _options.ProbePeriod * (_health.Multiplier - 1);
            _nextProbe = now.Elapsed + TimerAlignment.GetAlignedDelay(now.Wall, _options.ProbePeriod) + slowdown;
            if (NextToProbe() is { } target)
            {
                StartProbe(target, now);
            }
        }

        if (now.Elapsed >= _nextCall)
        {
            _nextCall = now.Elapsed + TimerAlignment.GetAlignedDelay(now.Wall, _options.GossipPeriod);
            CallLost(now);
            ForgetPast(now);
            JudgeClocks(now);
        }

        if (now.Elapsed >= _nextHeartbeat)
        {
            _nextHeartbeat = now.Elapsed + _options.HeartbeatPeriod;
            Exchange(now);
        }

        if (now.Elapsed >= _nextGossip)
        {
            Gossip(now);
        }

        ComputeDue();
    }

    /// <summary>Announces that this node is ready to serve.</summary>
    public void Activate(Instant now)
    {
        if (_self.State is NodeState.Starting or NodeState.Joining)
        {
            ChangeSelf(_self with { State = NodeState.Active }, now);
        }

        ComputeDue();
    }

    /// <summary>Announces that this node is leaving. Only a new process can join again.</summary>
    public void Leave(Instant now)
    {
        if (_self.State != NodeState.Leaving)
        {
            ChangeSelf(_self with { State = NodeState.Leaving }, now);
        }

        ComputeDue();
    }

    public void SetMetadata(ReadOnlyMemory<byte> metadata, Instant now)
    {
        Check.Invariant(metadata.Length <= MembershipLimits.MaxMetadataBytes);
        if (!metadata.Span.SequenceEqual(_self.Metadata.Span))
        {
            ChangeSelf(_self with { Metadata = metadata.ToArray() }, now);
        }

        ComputeDue();
    }

    /// <summary>From now on only messages of this cluster, or of nodes that have none yet, are accepted.</summary>
    public void SetCluster(Guid cluster) => _cluster = cluster;

    public MembershipView CreateView() => new(MemberView.Of(_self), _members.Values.Select(MemberView.Of));

    public MembershipStatus CreateStatus(Instant now)
    {
        TimeSpan median = ComputeMedianSkew(now);
        var self = new MemberStatus(MemberView.Of(_self), TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, -median);
        return new MembershipStatus
        {
            Members = [.. _members.Values
                .Select(member => new MemberStatus(
                    MemberView.Of(member),
                    now.Elapsed - member.LastHeard,
                    member.RoundTrip.Mean,
                    member.Clock.GetSkew(now),
                    member.Clock.Error,
                    member.Clock.GetSkew(now) - median)
                {
                    Probes = member.Probes,
                    LostProbes = member.LostProbes,
                })
                .Append(self)
                .OrderBy(status => status.Member.Id)],
            HealthScore = _health.Score,
            Refutations = Counters.Refutations,
            Sent = Counters.GetSent(),
            Received = Counters.GetReceived(),
            Refused = Counters.GetRefused(),
        };
    }

    private void ChangeSelf(MemberRecord changed, Instant now)
    {
        _self = changed with { Incarnation = _self.Incarnation + 1 };
        Note(MembershipChangeKind.Updated, _self.Id, _self.Address, changed.State.ToString());
        SpreadNews(_self.Id, now);
    }

    private void Note(MembershipChangeKind kind, NodeId node, string address, string detail = "")
    {
        Changes.Add(new MembershipChange(kind, node, address, detail));
        IsViewStale = true;
    }

    private void AbsorbPause(Instant now)
    {
        TimeSpan late = Due == TimeSpan.MaxValue ? TimeSpan.Zero : now.Elapsed - Due;
        if (late < PauseThreshold)
        {
            return;
        }

        // During the pause, this node may have missed refutations from suspects and responses to its own probes.
        foreach (Member member in _members.Values.Where(member => member.Liveness == Liveness.Suspect))
        {
            member.Since += late;
        }

        _probes.Clear();
        _relays.Clear();
        _health.Worsen();
        Due = now.Elapsed;
    }

    private void ComputeDue()
    {
        if (!_isStarted)
        {
            return;
        }

        TimeSpan due = _nextProbe < _nextCall ? _nextProbe : _nextCall;
        due = _nextHeartbeat < due ? _nextHeartbeat : due;
        due = !_news.IsEmpty && _nextGossip < due ? _nextGossip : due;
        foreach (Probe probe in _probes)
        {
            due = probe.NextStep < due ? probe.NextStep : due;
        }

        foreach (Relay relay in _relays)
        {
            due = relay.NextStep < due ? relay.NextStep : due;
        }

        foreach (Member member in _members.Values.Where(member => member.Liveness == Liveness.Suspect))
        {
            TimeSpan end = ComputeSuspicionEnd(member);
            due = end < due ? end : due;
        }

        Due = due;
    }
}
