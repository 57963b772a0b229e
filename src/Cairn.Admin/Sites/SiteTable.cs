using Cairn.Admin.Calls;
using Cairn.Client.Admin.Sites;
using static Cairn.Admin.Sites.SiteOperations;

namespace Cairn.Admin.Sites;

/// <summary>The rows of the admin API about sites. All of them are also below /api/cluster, where users of rs3gw look.</summary>
internal static class SiteTable
{
    public const string ClusterRoot = "/api/cluster/";

    private const string Read = "admin:SiteReplicationInfo";
    private const string Change = "admin:SiteReplicationOperation";
    private const string Remove = "admin:SiteReplicationRemove";

    public static readonly AdminOperation[] Rows =
    [
        new("GetFederation", "GET", SitePaths.Status, Read, GetStatusAsync),
        new("ListSites", "GET", SitePaths.Nodes, Read, OfSite(ListAsync)),
        new("GetReplication", "GET", SitePaths.Replication, Read, OfSite(GetReplicationAsync)),
        new("RemoveSite", "DELETE", SitePaths.Nodes, Remove, OfSite(RemoveAsync)),
        new("LeaveFederation", "POST", SitePaths.Leave, Remove, OfSite(LeaveAsync)),
        new("ExcuseSite", "POST", SitePaths.Excuse, Remove, OfSite(ExcuseAsync)),
        new("RepairSites", "POST", SitePaths.Repair, "admin:SiteReplicationResync", OfSite(RepairAsync)),
        new("KeepSiteNames", "POST", SitePaths.Keep, Change, OfSite(KeepAsync)),
        new("ListSharedBuckets", "GET", SitePaths.Buckets, Read, OfSite(ListBucketsAsync)) { IsOfAccount = true },
        new("GetSiteRules", "GET", SitePaths.Rules, Read, OfSite(GetRulesAsync)),
        new("SetSiteRules", "PUT", SitePaths.Rules, Change, OfSite(SetRulesAsync)),
        new("ListConflicts", "GET", SitePaths.Conflicts, Read, OfSite(ConflictOperations.ListAsync)) { IsOfAccount = true },
        new("ReadConflict", "GET", SitePaths.ConflictsContent, Read, OfSite(ConflictOperations.ReadAsync)) { IsOfAccount = true },
        new("DropConflict", "DELETE", SitePaths.Conflicts, Change, OfSite(ConflictOperations.DropAsync)) { IsOfAccount = true },
        new("RestoreConflict", "POST", SitePaths.ConflictsRestore, Change, OfSite(ConflictOperations.RestoreAsync)) { IsOfAccount = true },
    ];

    public static readonly AdminOperation[] OfCluster = [.. Rows.Select(row => row with { Path = row.Path[SitePaths.Folder.Length..] })];

    /// <summary>The first three tell what the metrics tell, and are for whoever may read those.</summary>
    private static readonly AdminOperation[] OfMonitors =
        [.. OfCluster[..3].Select(row => row with { Path = ClusterRoot + row.Path, Action = "admin:Prometheus" })];

    public static AdminOperation? FindForMonitors(ReadOnlySpan<char> path)
    {
        string text = path.ToString();
        return Array.Find(OfMonitors, row => row.Path == text);
    }
}
