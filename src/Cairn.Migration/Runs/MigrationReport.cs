namespace Cairn.Migration.Runs;

/// <summary>The totals of one run. The findings themselves go to the observer, because their number has no limit.</summary>
public sealed record MigrationReport
{
    public long CopiedVersions { get; init; }

    public long CopiedBytes { get; init; }

    /// <summary>The number of versions whose metadata, tags or locks were updated.</summary>
    public long UpdatedVersions { get; init; }

    public long DeletedVersions { get; init; }

    /// <summary>The number of versions that the comparison found equal on both sides.</summary>
    public long EqualVersions { get; init; }

    public long ReplacedIds { get; init; }

    public long ObjectProblems { get; init; }

    public long SettingProblems { get; init; }

    /// <summary>Whether the comparison passed and nothing was left out. It is false for a dry run.</summary>
    public bool IsComplete { get; init; }
}
