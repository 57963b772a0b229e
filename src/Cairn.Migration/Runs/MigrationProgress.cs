namespace Cairn.Migration.Runs;

/// <summary>The progress of the current phase. The totals come from the plan, so they are 0 during planning.</summary>
public readonly record struct MigrationProgress(MigrationPhase Phase, long Versions, long TotalVersions, long Bytes, long TotalBytes);
