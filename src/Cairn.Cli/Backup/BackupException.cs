namespace Cairn.Cli.Backup;

/// <summary>The backup cannot be read or written as asked. The message names the cause and the way out.</summary>
internal sealed class BackupException(string message) : Exception(message);
