namespace Cairn.Server.Options;

/// <summary>The validated settings for backing up and restoring the whole store.</summary>
internal sealed record BackupModel
{
    /// <summary>The target of the schedule, or null if this node runs no backups.</summary>
    public BackupPlace? Target { get; init; }

    /// <summary>Whether the operator has explicitly ended the schedule. A setting that is merely missing keeps the alerts.</summary>
    public bool IsTurnedOff { get; init; }

    public TimeSpan Every { get; init; }

    public TimeSpan Keep { get; init; }

    public TimeSpan VerifyEvery { get; init; }

    /// <summary>The backup to restore at startup, or null.</summary>
    public BackupPlace? RestoreFrom { get; init; }

    /// <summary>The time to restore to, or null for the latest restore point.</summary>
    public DateTimeOffset? RestoreAt { get; init; }

    public bool IsPartialRestoreAllowed { get; init; }
}
