namespace Cairn.Tables;

/// <summary>The names under which operators see the background jobs of tables.</summary>
internal static class TableJobs
{
    public const string Announce = "tables-announce";
    public const string Flush = "tables-flush";
    public const string Maintenance = "tables-maintenance";
    public const string Backup = "tables-backup";
    public const string Sources = "tables-sources";
}
