using System.Text.Json.Serialization;
using Cairn.Security.Limits;

namespace Cairn.Security.Identities.Records;

/// <summary>An access key as it is stored. With a policy of its own it is a service account.</summary>
public sealed record AccessKeyRecord
{
    /// <summary>A user who exists; empty for root.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The secret key, encrypted with the store key for this access key.</summary>
    public byte[] Secret { get; init; } = [];

    /// <summary>JSON of what the key may do at most; null: as much as its owner.</summary>
    public string? Policy { get; init; }

    public bool IsDisabled { get; init; }

    public DateTimeOffset? Expires { get; init; }

    public string? Description { get; init; }

    public DateTimeOffset Created { get; init; }

    /// <summary>For the key of a share link: the access key that made the link, or that began the session which made it.</summary>
    public string? MadeWith { get; init; }

    /// <summary>For the key of a share link: temporary keys made the link, so it ends when they are revoked.</summary>
    public bool IsMadeInSession { get; init; }

    /// <summary>Only the rates. A site at wire version 20 would read a storage limit in here as that of the key's account.</summary>
    [JsonPropertyName("limits")]
    public LimitRecord Rates { get; init; }

    /// <summary>The size up to which the key may fill a bucket; 0 if it has no storage limit.</summary>
    public long MaxBucketBytes { get; init; }

    public LimitRecord GetLimits() => Rates with { StoredBytes = MaxBucketBytes };

    public AccessKeyRecord WithLimits(LimitRecord limits) =>
        this with { Rates = limits with { StoredBytes = 0 }, MaxBucketBytes = limits.StoredBytes };

    public bool IsActive(DateTimeOffset now) => !IsDisabled && (Expires is not { } end || now < end);
}
