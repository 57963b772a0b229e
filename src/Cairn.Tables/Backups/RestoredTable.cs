namespace Cairn.Tables.Backups;

public sealed record RestoredTable(string Name, RestoreOutcome Outcome, string Message);
