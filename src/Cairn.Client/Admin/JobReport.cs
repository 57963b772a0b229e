namespace Cairn.Client.Admin;

/// <summary>A piece of background work of a node.</summary>
public sealed record JobReport
{
    /// <summary>
    /// The kind of work: heal, repair, scrub, check, move, settle, sweep, layout, propose, master-keys, rotate-keys, lifecycle, calendar,
    /// changes, usage, usage-setup, events:TARGET, calls, root-password, site-* or tables-*. Later releases may add names.
    /// docs/operate/healing.md describes the jobs.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The drive that it is for; null when it is for the whole node.</summary>
    public string? Drive { get; init; }

    /// <summary>
    /// idle, running, or failing (the last step failed and will be retried). Jobs of sites and tables are never failing: after a failed
    /// step they are running, with the detail "retrying".
    /// </summary>
    public required string State { get; init; }

    /// <summary>0..1 of the current run; null when it cannot be told.</summary>
    public double? Progress { get; init; }

    /// <summary>Estimate for the current run; null when it cannot be told.</summary>
    public double? RemainingSeconds { get; init; }

    /// <summary>What it does or waits for; null when the name says it.</summary>
    public string? Detail { get; init; }

    /// <summary>When the last run ended; null before that.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The last failure, also after the job has recovered; null when there was none.</summary>
    public string? Error { get; init; }

    public DateTimeOffset? ErrorAt { get; init; }

    /// <summary>How many records it left out because it cannot work on them.</summary>
    public int SetAside { get; init; }

    /// <summary>Some of them, each with the reason.</summary>
    public IReadOnlyList<string> SetAsideRecords { get; init; } = [];
}
