using Cairn.Admin.Status;
using Cairn.Client.Admin;

namespace Cairn.Admin.Doctor;

/// <summary>Points to the measurement of the network where a slow link may be the cause of a finding.</summary>
internal static class NetworkAdvice
{
    public const string DriveSlow = "driveSlow";

    public const string Measure = "'cairn admin network' measures all links and names the slow one.";

    /// <summary>Finds the drives of other nodes that this node has quarantined, although their nodes respond.</summary>
    public static IEnumerable<Advice> FindQuarantined(IEnumerable<NodeStatus> nodes, string ownNode) =>
        from node in nodes
        where node.Name != ownNode && !ClusterAdvice.IsAway(node)
        from drive in node.Drives
        where drive is { Aside: "lagging" or "silent", State: "online" or "recovering" }
        select new Advice(
            DriveSlow,
            $"{node.Name} drive {drive.Id}",
            $"Another node has quarantined the drive because it responds slowly. The cause is the device or the network. {Measure}",
            Diagnosis.Warn);
}
