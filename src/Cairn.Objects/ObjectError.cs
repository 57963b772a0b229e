namespace Cairn.Objects;

/// <summary>Why the store did not do what it was asked. The edges translate it; only they know protocol codes.</summary>
public enum ObjectError
{
    None = 0,

    /// <summary>No bucket of that name.</summary>
    NoSuchBucket,

    /// <summary>The name is taken.</summary>
    BucketAlreadyExists,

    /// <summary>The bucket still holds versions or delete markers.</summary>
    BucketNotEmpty,

    /// <summary>The key has no current version; a delete marker may be the reason.</summary>
    NoSuchKey,

    /// <summary>The key has no such version.</summary>
    NoSuchVersion,

    /// <summary>The version asked for by id is a delete marker.</summary>
    VersionIsDeleteMarker,

    /// <summary>Never begun, finished, or aborted.</summary>
    NoSuchUpload,

    /// <summary>A part named at completion was not uploaded, or its ETag or checksum differs.</summary>
    InvalidPart,

    /// <summary>Parts named at completion are not in ascending order.</summary>
    InvalidPartOrder,

    /// <summary>A part that is not the last one is under the minimum size.</summary>
    PartTooSmall,

    /// <summary>The completed object's size or checksum is not what the client announced.</summary>
    CompletionMismatch,

    /// <summary>The condition of a conditional operation does not hold.</summary>
    PreconditionFailed,

    /// <summary>Another operation on the key was in the way; surely nothing happened; may be repeated.</summary>
    Conflict,

    /// <summary>Too few drives answer, or too late behind others, to know the current state. Nothing happened.</summary>
    ReadQuorumLost,

    /// <summary>Too few drives take writes. Nothing happened.</summary>
    WriteQuorumLost,

    /// <summary>The write may or may not take effect; a client must read, or repeat it as a new write.</summary>
    OutcomeUnknown,

    /// <summary>A retention or a legal hold protects the version. Nothing happened.</summary>
    VersionLocked,

    /// <summary>Versions of the bucket cannot be locked: it has no object lock.</summary>
    NoObjectLock,

    /// <summary>The null version cannot be locked.</summary>
    NullVersion,

    /// <summary>The version is said to have been made at a time that is still to come. Nothing happened.</summary>
    DateAhead,

    /// <summary>Object lock, and versions of another store, need versioning, which is not enabled or was to be suspended.</summary>
    VersioningRequired,

    /// <summary>This node has no master key, so it cannot encrypt.</summary>
    NoMasterKey,

    /// <summary>This node has no master key of the name that the request asks for.</summary>
    UnknownMasterKey,

    /// <summary>This node lacks the master key that the version's data key was encrypted with, or has another one in its place.</summary>
    MasterKeyMissing,

    /// <summary>The version or upload is encrypted with a key of the client's, who did not send it.</summary>
    CustomerKeyRequired,

    /// <summary>The client sent another key than the one that the version or upload is encrypted with.</summary>
    CustomerKeyWrong,

    /// <summary>The client sent a key, and the version or upload is not encrypted with one of his.</summary>
    CustomerKeyNotUsed,

    /// <summary>Drives are full.</summary>
    StorageFull,

    /// <summary>No document of that name.</summary>
    NoSuchDocument,

    /// <summary>Another node runs, or may run, a release that does not know what was to be written. Nothing happened.</summary>
    NodesOutdated,

    /// <summary>The request asks for what this version of the store cannot do (such as an unknown storage class).</summary>
    InvalidStorageClass,

    /// <summary>The bucket would hold more than its quota. Nothing happened.</summary>
    QuotaExceeded,

    /// <summary>Too few of the other sites answer for the mode of replication. Nothing happened.</summary>
    SiteQuorumLost,

    /// <summary>The buckets of the account would together hold more than its storage limit. Nothing happened.</summary>
    AccountQuotaExceeded,

    /// <summary>The bucket would hold more than the storage limit of the writer's access key. Nothing happened.</summary>
    KeyQuotaExceeded,

    /// <summary>The request depends on a record that the only drive may have lost with part of its index. Nothing happened.</summary>
    RecordDamaged,
}
