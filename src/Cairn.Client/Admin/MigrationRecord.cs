namespace Cairn.Client.Admin;

/// <summary>What earlier migrations and imports left in one bucket, or in the identities of an account.</summary>
/// <remarks>The store keeps the record without interpreting it. See docs/formats/migration-mark.md.</remarks>
public sealed record MigrationRecord
{
    /// <summary>When the store first saved the record, by its own clock. It is null if the store has none.</summary>
    public DateTimeOffset? Created { get; init; }

    /// <summary>A digest of the name of each bucket, setting or identity that has arrived.</summary>
    public IReadOnlyList<string> Items { get; set; } = [];

    /// <summary>The creation time of the source bucket, or null if no migration has copied objects.</summary>
    public DateTimeOffset? SourceCreated { get; init; }

    /// <summary>
    /// A digest of the bucket's versions at the end of the last run. It is null while a run is unfinished.
    /// </summary>
    public string? Listing { get; init; }

    /// <summary>All of the source's versions up to this date have arrived. It is null if that is not known.</summary>
    public DateTimeOffset? CopiedUntil { get; init; }
}
