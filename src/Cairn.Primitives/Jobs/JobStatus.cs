namespace Cairn.Primitives.Jobs;

/// <summary>How a job stands, for operators.</summary>
public sealed record JobStatus
{
    /// <summary>The kind of work: one word that stays the same from release to release.</summary>
    public required string Name { get; init; }

    /// <summary>The drive that the work is for; null when it is for the whole node.</summary>
    public string? Drive { get; init; }

    public JobState State { get; init; }

    public JobProgress Progress { get; init; }

    /// <summary>When the last run ended; null before the first end.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The last failure of a step, also after the job has recovered; null when there was none.</summary>
    public string? Error { get; init; }

    /// <summary>When that was.</summary>
    public DateTimeOffset? ErrorAt { get; init; }

    /// <summary>Records that cannot be worked on and were left out.</summary>
    public int SetAside { get; init; }

    /// <summary>Some of them, each with its reason.</summary>
    public IReadOnlyList<string> SetAsideNames { get; init; } = [];
}
