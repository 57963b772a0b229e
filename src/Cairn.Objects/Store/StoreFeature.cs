using Cairn.Cluster.Transport;

namespace Cairn.Objects.Store;

/// <summary>A feature that stores records which older releases cannot read. Its value is the first protocol version that has it.</summary>
public enum StoreFeature
{
    /// <summary>Buckets that belong to an account other than root.</summary>
    Owners = ProtocolRange.WithOwners,

    /// <summary>Access control lists of objects.</summary>
    Acls = ProtocolRange.WithFields,

    /// <summary>Object lock.</summary>
    Locks = ProtocolRange.WithLocks,

    /// <summary>Encrypted objects.</summary>
    Encryption = ProtocolRange.WithEncryption,

    /// <summary>Versions that keep the id which another store gave them.</summary>
    Origins = ProtocolRange.WithOrigins,

    /// <summary>Replication targets that are addressed as virtual hosts.</summary>
    VirtualHosts = ProtocolRange.WithVirtualHosts,

    /// <summary>Versions that carry the mark of a migration.</summary>
    MigrationMarks = ProtocolRange.WithMigrationMarks,

    /// <summary>Views, NOT NULL columns, and id columns that are not text.</summary>
    SqlDefinitions = ProtocolRange.WithTablePermissions,

    /// <summary>The entries of the table catalog that docs/formats/versions.md lists for this version.</summary>
    FullCatalog = ProtocolRange.WithFullCatalog,

    /// <summary>Limits of accounts and access keys.</summary>
    Limits = ProtocolRange.WithLimits,

    /// <summary>Storage limits of access keys.</summary>
    KeyStorageLimits = ProtocolRange.WithKeyStorageLimits,

    /// <summary>The tables and views that docs/formats/versions.md lists for this version.</summary>
    PostgresTables = ProtocolRange.WithPostgresTables,

    /// <summary>Storage classes and KMS key IDs that are labels, and lifecycle transitions.</summary>
    Labels = PostgresTables,

    /// <summary>The defaults, the log and the retention of exact tables.</summary>
    FullExactTables = ProtocolRange.WithRecovery,

    /// <summary>Kafka sources, and their offsets in the logs of tables.</summary>
    KafkaSources = FullExactTables,

    /// <summary>The fences that a purge sets in a table, and that a statement sets against stalled writes.</summary>
    TablePurges = ProtocolRange.WithIntegrity,

    /// <summary>The mappings of Kafka sources, and the deletions that they put into the log.</summary>
    SourceMappings = TablePurges,

    /// <summary>Encrypted continuation tokens.</summary>
    SealedTokens = TablePurges,
}
