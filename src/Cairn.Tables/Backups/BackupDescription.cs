namespace Cairn.Tables.Backups;

/// <param name="Name">Such as backup_20240118_103000_123.json.</param>
/// <param name="NodeId">The node that made it.</param>
/// <param name="Time">When it was made.</param>
/// <param name="SizeBytes">The size of the file.</param>
public sealed record BackupDescription(string Name, string NodeId, DateTimeOffset Time, long SizeBytes);
