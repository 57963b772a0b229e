namespace Cairn.Cluster.Transport;

/// <summary>
/// The range of wire versions that a release supports. A wire version defines the messages between nodes.
/// </summary>
/// <remarks>
/// A release supports a range of versions, so that nodes can be upgraded one at a time. A connection uses the highest
/// version that both ends support. Features up to OldestSupported only guard rollbacks: the layout records their
/// version before the store holds a record that an older release cannot read.
/// </remarks>
public readonly record struct ProtocolRange(byte Oldest, byte Newest)
{
    /// <summary>The version of release 0.3.0. This release does not work with older nodes or sites.</summary>
    public const byte OldestSupported = 22;

    /// <summary>The first version whose nodes heal, move and check documents. It has no new messages.</summary>
    public const byte WithDocuments = 4;

    /// <summary>The first version whose nodes support bucket owners. It has no new messages.</summary>
    public const byte WithOwners = 5;

    /// <summary>
    /// The first version whose nodes support the fields of object versions and uploads. It has no new messages.
    /// </summary>
    public const byte WithFields = 6;

    /// <summary>The first version whose nodes never delete a locked object version. It has no new messages.</summary>
    public const byte WithLocks = 7;

    /// <summary>The first version whose nodes support encrypted objects. It has no new messages.</summary>
    public const byte WithEncryption = 8;

    /// <summary>The first version whose nodes note changes for the change log, and keep that log.</summary>
    public const byte WithChanges = 9;

    /// <summary>
    /// The first version whose nodes support version IDs that another store assigned. It has no new messages.
    /// </summary>
    public const byte WithOrigins = 10;

    /// <summary>
    /// The first version whose nodes count sizes, enforce quotas and send events. A change note can also record an
    /// amendment.
    /// </summary>
    public const byte WithUsage = 11;

    /// <summary>
    /// The first version whose nodes store what other sites need to know about a write. It has no new messages.
    /// </summary>
    public const byte WithSites = 12;

    /// <summary>
    /// The first version whose nodes read compressed segments of the change log. It has no new messages.
    /// </summary>
    public const byte WithPackedSegments = 13;

    /// <summary>The first version whose nodes read policies with "ID", a repeated Sid, or actions of other services.</summary>
    public const byte WithNewPolicySyntax = 14;

    /// <summary>
    /// The first version whose nodes read empty ACLs, blocked encryption types, event rules for copies and forms, quarantined events,
    /// long session tokens, all names of tables and their further locations. It has no new messages.
    /// </summary>
    public const byte WithWiderSettings = 15;

    /// <summary>The first version whose nodes address a replication target as a virtual host. It has no new messages.</summary>
    public const byte WithVirtualHosts = 16;

    /// <summary>The first version whose nodes store the mark of a migration and hide it from clients. It has no new messages.</summary>
    public const byte WithMigrationMarks = 17;

    /// <summary>The first version whose nodes enforce permissions per table and the closed tables bucket. It has no new messages.</summary>
    public const byte WithTablePermissions = 18;

    /// <summary>The first version whose nodes feed the inventories of buckets. It has no new messages.</summary>
    public const byte WithInventories = 19;

    /// <summary>The first version whose nodes read everything that the Iceberg catalog can store, such as nested namespaces.</summary>
    public const byte WithFullCatalog = 19;

    /// <summary>The first version whose nodes enforce limits per account and per access key.</summary>
    public const byte WithLimits = 20;

    /// <summary>The first version whose nodes enforce the storage limits of access keys. It has no new messages.</summary>
    public const byte WithKeyStorageLimits = 21;

    /// <summary>The first version that enforces roles.</summary>
    public const byte WithRoles = 22;

    /// <summary>The first version whose nodes understand the tables and views of PostgreSQL sessions.</summary>
    public const byte WithPostgresTables = 22;

    /// <summary>The first version whose nodes understand AWS labels and lifecycle transitions.</summary>
    public const byte WithLabels = 22;

    /// <summary>The erasure code of a store can change: layout format 4, and pieces that were re-encoded.</summary>
    public const byte WithCodeChanges = 22;

    /// <summary>The first version with the messages and records that recovery needs. See versions.md.</summary>
    public const byte WithRecovery = 23;

    /// <summary>The first version with the messages that protect stored data from mix-ups. See versions.md.</summary>
    public const byte WithIntegrity = 24;

    /// <summary>The versions that this release speaks.</summary>
    public static ProtocolRange Current => new(OldestSupported, WithIntegrity);

    /// <summary>Returns the highest version in both ranges, or null if there is none.</summary>
    public byte? Agree(ProtocolRange other)
    {
        byte version = Math.Min(Newest, other.Newest);
        return version >= Oldest && version >= other.Oldest ? version : null;
    }

    public override string ToString() => Oldest == Newest ? $"version {Newest}" : $"versions {Oldest} to {Newest}";
}
