namespace Cairn.Client.Admin.Sites;

/// <summary>The paths about sites, behind <see cref="AdminPaths.Root"/>.</summary>
public static class SitePaths
{
    /// <summary>Begins all of them.</summary>
    public const string Folder = "federation/";

    /// <summary>GET: <see cref="FederationStatus"/>.</summary>
    public const string Status = Folder + "status";

    /// <summary>GET: <see cref="SiteList"/>. DELETE with ?site= removes one for good.</summary>
    public const string Nodes = Folder + "nodes";

    /// <summary>GET: <see cref="ReplicationReport"/>.</summary>
    public const string Replication = Folder + "replication";

    /// <summary>GET with ?after=: <see cref="SharedBucketList"/>.</summary>
    public const string Buckets = Folder + "buckets";

    /// <summary>GET with ?bucket=, ?prefix= and ?from=: <see cref="ConflictList"/>. DELETE with ?bucket=, ?key= and ?id=.</summary>
    public const string Conflicts = Folder + "conflicts";

    /// <summary>POST with ?bucket=, ?key= and ?id=: writes an entry of the log as the object, or as the key in ?as=.</summary>
    public const string ConflictsRestore = Conflicts + "/restore";

    /// <summary>GET with ?bucket=, ?key= and ?id=: the bytes of an entry of the log.</summary>
    public const string ConflictsContent = Conflicts + "/content";

    /// <summary>GET and PUT of the rules of the federation; with ?bucket= those of a bucket.</summary>
    public const string Rules = Folder + "rules";

    /// <summary>POST: <see cref="RepairReceipt"/>.</summary>
    public const string Repair = Folder + "repair";

    /// <summary>
    /// POST of <see cref="ClashList"/>: this site's version of these names wins. Returns those it kept.
    /// </summary>
    public const string Keep = Folder + "keep";

    /// <summary>POST with ?site=: lifecycle no longer waits for that site.</summary>
    public const string Excuse = Folder + "excuse";

    /// <summary>POST: this site leaves for good.</summary>
    public const string Leave = Folder + "leave";
}
