using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;

namespace Cairn.Objects.Versions;

/// <summary>What to keep with a new version.</summary>
public sealed record PutRequest
{
    public required BucketRef Bucket { get; init; }

    /// <summary>Valid: 1..1,024 UTF-8 bytes, no NUL.</summary>
    public required string Key { get; init; }

    public WriteQuota Quota { get; init; }

    /// <summary>As in ObjectDescription.Metadata.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    public string StorageClass { get; init; } = "STANDARD";

    /// <summary>Whether the storage class is only a label.</summary>
    public bool HasClassLabel => StorageClasses.IsLabel(StorageClass);

    /// <summary>The storage class that selects the erasure code.</summary>
    internal string DataClass => HasClassLabel ? StorageClasses.Standard : StorageClass;

    /// <summary>As in ObjectDescription.Acl.</summary>
    public string? Acl { get; init; }

    /// <summary>As in ObjectDescription.Owner.</summary>
    public string? Owner { get; init; }

    /// <summary>As in UploadDescription.Initiator. Only an upload keeps it.</summary>
    public string? Initiator { get; init; }

    /// <summary>It is kept only in a store that has a change log, because only events show it.</summary>
    public WriteMethod Method { get; init; }

    /// <summary>As in ObjectDescription.HasCopiedMark.</summary>
    public bool HasCopiedMark { get; init; }

    /// <summary>Null: what the bucket gives to new versions.</summary>
    public Retention? Retention { get; init; }

    /// <summary>As in ObjectDescription.LegalHold.</summary>
    public bool? LegalHold { get; init; }

    /// <summary>How the data is to be encrypted; null: not at all, or for a copy as its source.</summary>
    public EncryptionRequest? Encryption { get; init; }

    /// <summary>Null: the version is made here. Otherwise it is stored once, under its own id and date; Condition does not count.</summary>
    public VersionOrigin? Origin { get; init; }

    public WriteCondition? Condition { get; init; }

    internal bool HasLock => Retention is not null || LegalHold is not null;

    /// <summary>Only versions of a bucket with object lock can be locked.</summary>
    internal bool IsAllowedIn(BucketDescription bucket) => !HasLock || bucket.Lock is not null;
}
