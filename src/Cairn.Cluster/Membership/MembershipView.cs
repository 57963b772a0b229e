using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>An immutable snapshot of all members, including this node.</summary>
public sealed class MembershipView
{
    private readonly Dictionary<NodeId, MemberView> _byId;

    internal MembershipView(MemberView self, IEnumerable<MemberView> others)
    {
        Self = self;
        Members = [.. others.Append(self).OrderBy(member => member.Id)];
        _byId = Members.ToDictionary(member => member.Id);
    }

    public MemberView Self { get; }

    /// <summary>All members, including this node, sorted by ID.</summary>
    public IReadOnlyList<MemberView> Members { get; }

    /// <summary>Returns the member with this ID, or null if it is unknown.</summary>
    public MemberView? Find(NodeId id) => _byId.GetValueOrDefault(id);

    /// <summary>
    /// Returns the member at an address, or null. If there are several, it prefers a responsive one, and then the one
    /// with the highest incarnation.
    /// </summary>
    public MemberView? FindAt(string address) => Members
        .Where(member => member.Address == address)
        .OrderBy(member => member.State == NodeState.Failed)
        .ThenBy(member => member.IsSuspect)
        .ThenByDescending(member => member.Incarnation)
        .FirstOrDefault();
}
