namespace Cairn.Cluster.Membership;

/// <summary>
/// Receives membership changes. In production it logs them and adjusts routing. In a simulation it records and checks
/// them.
/// </summary>
public interface IMembershipObserver
{
    /// <summary>
    /// Called once for each change, in order, one at a time, and outside all locks. It must return quickly and must not
    /// throw, because it may run on the link's receive loop or on a timer.
    /// </summary>
    void OnChange(MembershipChange change);
}
