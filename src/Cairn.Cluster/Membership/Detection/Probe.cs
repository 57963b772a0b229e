using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership.Detection;

/// <summary>One probe of a member, from the first ping to the verdict.</summary>
/// <remarks>
/// Each ping has its own sequence number. A response therefore identifies its ping, and the round-trip time is exact
/// (Karn).
/// </remarks>
internal sealed class Probe(Member target, uint sequence, TimeSpan sentAt, TimeSpan timeout)
{
    private uint _secondSequence;
    private TimeSpan _secondSentAt;

    public Member Target => target;

    public TimeSpan NextStep { get; private set; } = sentAt + timeout;

    public bool IsSecondStage { get; private set; }

    /// <summary>The sequence number of the ping requests that were sent to the helpers.</summary>
    public uint RequestSequence { get; private set; }

    /// <summary>The members that were asked to ping the target on this node's behalf.</summary>
    public HashSet<NodeId> Helpers { get; } = [];

    /// <summary>The helpers that have sent neither an Ack nor a Nack.</summary>
    public HashSet<NodeId> SilentHelpers { get; } = [];

    /// <summary>True if the target responded to a helper.</summary>
    public bool IsReachedByOthers { get; set; }

    /// <summary>
    /// Records that the first ping timed out, and that the second ping and the ping requests are being sent.
    /// </summary>
    public void BeginSecondStage(uint pingSequence, uint requestSequence, TimeSpan now, IReadOnlyList<Member> helpers)
    {
        IsSecondStage = true;
        _secondSequence = pingSequence;
        _secondSentAt = now;
        RequestSequence = requestSequence;
        Helpers.UnionWith(helpers.Select(helper => helper.Id));
        SilentHelpers.UnionWith(helpers.Select(helper => helper.Id));
        NextStep = now + (2 * timeout);
    }

    /// <summary>Returns when the ping with this number was sent, or null if it does not belong to this probe.</summary>
    public TimeSpan? FindSentAt(uint pingSequence) =>
        pingSequence == sequence ? sentAt
        : IsSecondStage && pingSequence == _secondSequence ? _secondSentAt
        : null;
}
