namespace Cairn.Backup;

/// <summary>The backup cannot be read or written as asked. The message names the cause and the way out.</summary>
public sealed class BackupException(string message) : Exception(message)
{
    /// <summary>The backup lacks the bytes of a version. Unlike after an outage, trying again does not help.</summary>
    public bool IsContentLost { get; init; }

    /// <summary>The backup was written with another key.</summary>
    public bool IsKeyWrong { get; init; }
}
