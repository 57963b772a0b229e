namespace Cairn.Tables.Backups;

public sealed record RestoreRequest
{
    /// <summary>A backup's name, or backup_YYYYMMDD.json for the newest of that day. Null: the latest state, which needs no file.</summary>
    public string? BackupFile { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Also takes tables that are there back to their state in the backup.</summary>
    public bool Overwrites { get; init; }

    /// <summary>Checks that every data file exists. A dry run always does.</summary>
    public bool Validates { get; init; }

    /// <summary>Names of tables, with * and ?. Empty: all.</summary>
    public IReadOnlyList<string> Patterns { get; init; } = [];

    /// <summary>Metadata files to take where a report has named two of the same version.</summary>
    public IReadOnlyList<string> ChosenMetadata { get; init; } = [];
}
