namespace Cairn.Tables.Backups;

public enum RestoreOutcome
{
    Restored,
    Skipped,
    Failed,
}
