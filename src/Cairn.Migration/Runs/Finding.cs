namespace Cairn.Migration.Runs;

/// <summary>One entry of a migration's report.</summary>
/// <param name="Kind">Whether the entry makes the migration incomplete.</param>
/// <param name="Item">BUCKET/KEY for an object, and otherwise a name such as "user alice".</param>
/// <param name="Message">Complete sentences.</param>
public sealed record Finding(FindingKind Kind, string Item, string Message)
{
    public string? VersionId { get; init; }

    /// <summary>The ID in the target, if it was replaced.</summary>
    public string? NewVersionId { get; init; }

    public override string ToString() => VersionId is null ? $"{Item}: {Message}" : $"{Item} (version {VersionId}): {Message}";
}
