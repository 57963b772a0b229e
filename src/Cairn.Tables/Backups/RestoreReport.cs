namespace Cairn.Tables.Backups;

public sealed record RestoreReport(string BackupFile, IReadOnlyList<RestoredTable> Tables);
