namespace Cairn.Backup.Format;

/// <summary>Every version of a key that the backup knows, the oldest first.</summary>
public sealed record KeyHistory(string Key, SavedVersion[] Versions);
