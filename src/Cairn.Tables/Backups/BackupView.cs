namespace Cairn.Tables.Backups;

/// <param name="Name">The view's name at the time of the backup.</param>
/// <param name="Content">Its name object, which contains its whole definition.</param>
internal sealed record BackupView(string Name, byte[] Content);
