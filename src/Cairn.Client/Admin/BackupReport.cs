namespace Cairn.Client.Admin;

/// <summary>The state of the store's scheduled backup. It contains no secrets and no object keys.</summary>
/// <param name="State">
/// off (no backup is configured), pending (the first run has not ended), ok, overdue (no run has succeeded for two intervals and an
/// hour), or failing (the latest attempt at a task failed). A backup that is both failing and overdue is reported as failing.
/// </param>
public sealed record BackupReport(string State)
{
    /// <summary>What is wrong and what to do; null unless the backup is failing or overdue.</summary>
    public string? Problem { get; init; }

    /// <summary>No run has succeeded for two intervals and an hour.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>The time since the latest successful run began; null if none has succeeded.</summary>
    public double? AgeSeconds { get; init; }

    /// <summary>Null if no backup is configured, or if the status record cannot be decoded.</summary>
    public BackupScheduleReport? Schedule { get; init; }

    /// <summary>The latest attempt at each task. A task is absent until its first attempt has ended.</summary>
    public required IReadOnlyList<BackupTaskReport> Tasks { get; init; }
}
