namespace Cairn.Objects.Checks;

/// <summary>How far a node has come with a check, or what it found.</summary>
public sealed record CheckReport
{
    public required CheckRequest Request { get; init; }

    public required DateTimeOffset Started { get; init; }

    public TimeSpan Elapsed { get; init; }

    public bool IsRunning { get; init; }

    /// <summary>0..1; null when it cannot be told yet.</summary>
    public double? Progress { get; init; }

    /// <summary>Versions, uploads and parts that were looked for on one drive each.</summary>
    public long Looks { get; init; }

    /// <summary>Read to compare checksums.</summary>
    public long Bytes { get; init; }

    /// <summary>Looks that found something missing or damaged, and it was replaced and read back.</summary>
    public long Repaired { get; init; }

    /// <summary>Versions of which something is still missing or damaged.</summary>
    public long Unrepaired { get; init; }

    /// <summary>Some of them.</summary>
    public IReadOnlyList<string> UnrepairedNames { get; init; } = [];

    /// <summary>Drives that could not be looked at.</summary>
    public IReadOnlyList<string> AbsentDrives { get; init; } = [];

    /// <summary>Null if this node compares no contents.</summary>
    public ContentReport? Contents { get; init; }

    /// <summary>It has ended, has seen everything, and nothing is missing any more.</summary>
    public bool IsWhole => !IsRunning && Unrepaired == 0 && AbsentDrives.Count == 0 && Contents is not { Unreadable: > 0 };
}
