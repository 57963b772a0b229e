namespace Cairn.Tables.Backups;

public sealed record RestoredTable(string Name, RestoreOutcome Outcome, string Message)
{
    /// <summary>The ID of the table that gave up the name for this one.</summary>
    internal string? ReplacedId { get; init; }
}
