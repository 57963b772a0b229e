namespace Cairn.Client.Admin;

/// <summary>A bucket with its figures.</summary>
public sealed record BucketReport
{
    public required string Name { get; init; }

    public required DateTimeOffset Created { get; init; }

    /// <summary>Null: not counted yet, or not for the caller to know.</summary>
    public UsageFigures? Usage { get; init; }

    /// <summary>The size at the end of each day (UTC) for up to 30 days, oldest first, and then the present one.</summary>
    public IReadOnlyList<long> Sizes { get; init; } = [];

    /// <summary>The last of Sizes less the first; null without Sizes.</summary>
    public long? Growth { get; init; }

    /// <summary>In bytes; null: there is none, or it is not for the caller to know.</summary>
    public long? Quota { get; init; }
}
