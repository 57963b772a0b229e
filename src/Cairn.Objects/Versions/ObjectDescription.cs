using Cairn.Objects.Encryption;
using Cairn.Objects.Locks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>Everything about one version but its bytes.</summary>
public sealed record ObjectDescription
{
    public required string Key { get; init; }

    /// <summary>Null for the null version.</summary>
    public required VersionId Version { get; init; }

    /// <summary>The ID that another store gave the version, empty if it goes by its slot; null: the version was made here.</summary>
    public Guid? Origin { get; init; }

    /// <summary>The version id as clients know it.</summary>
    public string VersionName => VersionOrigin.NameOf(Version, Origin);

    /// <summary>The bucket is or was versioned: the version id is worth showing.</summary>
    public bool IsVersioned { get; init; }

    /// <summary>The current version of its key. Only set by listings of versions.</summary>
    public bool IsLatest { get; init; }

    public bool IsDeleteMarker { get; init; }

    /// <summary>When the write began, from the version's birth ballot.</summary>
    public required DateTimeOffset LastModified { get; init; }

    /// <summary>Orders the versions of a key. LastModified does not, because a clock may have been wrong.</summary>
    public Ballot Birth { get; init; }

    /// <summary>When its record was last written: with the version, for other tags or locks, or by a drain or healing.</summary>
    public DateTimeOffset Written { get; init; }

    /// <summary>The ballot of that write, by which the change log names it.</summary>
    public Ballot WrittenUnder { get; init; }

    /// <summary>The former value of Written if the last write was a key rotation or a transition, and otherwise null.</summary>
    public DateTimeOffset? WrittenBeforeRewrite { get; init; }

    /// <summary>The recorded time of the last write that the birth does not show, such as an import or a change of tags.</summary>
    public DateTimeOffset? WrittenAfterBirth { get; init; }

    /// <summary>When a client last wrote the version, or changed its tags or locks. Drains and healing do not move it.</summary>
    /// <remarks>Release 0.4.0 records no such time. Its changes of tags are missed, and its imports have only their ballots.</remarks>
    public DateTimeOffset WrittenByClient => WrittenAfterBirth ?? (Origin is null ? LastModified : WrittenBeforeRewrite ?? Written);

    /// <summary>No client has written the version since this time, whichever release it used. Drains and healing move it.</summary>
    /// <remarks>It is never before the birth, which keeps its order while the clock is behind.</remarks>
    public DateTimeOffset WrittenAtLatest =>
        (WrittenBeforeRewrite ?? Written) is var written && written > Birth.Time ? written : Birth.Time;

    /// <summary>The metadata has the mark of a replica only because a client has copied it. Listings leave this out.</summary>
    public bool HasCopiedMark { get; init; }

    /// <summary>Bytes.</summary>
    public long Size { get; init; }

    /// <summary>Without quotes: 32 hexadecimal digits, and -N for N parts.</summary>
    public string ETag { get; init; } = "";

    /// <summary>STANDARD or REDUCED_REDUNDANCY.</summary>
    public string StorageClass { get; init; } = "STANDARD";

    /// <summary>Stored headers verbatim, lower-case names: content-type, cache-control, ..., x-amz-meta-*.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>An access control list of its own, as the caller wrote it; null: none. Listings leave it out.</summary>
    public string? Acl { get; init; }

    /// <summary>The id of the account that owns the version; null if that is the account of the bucket.</summary>
    public string? Owner { get; init; }

    /// <summary>How long the version is kept; null: nothing says so. Listings leave it out.</summary>
    public Retention? Retention { get; init; }

    /// <summary>
    /// Whether the version is kept until somebody lifts the hold; null: nobody has ever said so. Listings leave it out.
    /// </summary>
    public bool? LegalHold { get; init; }

    /// <summary>How the data is encrypted; null: it is not. Open it before the data is read. Listings leave it out.</summary>
    public ObjectEncryption? Encryption { get; init; }

    public ObjectChecksum? Checksum { get; init; }

    /// <summary>Number of parts of a multipart object; 0 for a single put.</summary>
    public int PartCount { get; init; }
}
