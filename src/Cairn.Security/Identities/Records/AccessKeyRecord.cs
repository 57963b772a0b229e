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

    public LimitRecord Limits { get; init; }

    public bool IsActive(DateTimeOffset now) => !IsDisabled && (Expires is not { } end || now < end);
}
