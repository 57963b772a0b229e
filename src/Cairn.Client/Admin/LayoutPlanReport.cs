namespace Cairn.Client.Admin;

/// <summary>What a change of the layout moves where.</summary>
public sealed record LayoutPlanReport
{
    /// <summary>The epoch that it was planned on; to be given when it is applied.</summary>
    public required long Epoch { get; init; }

    /// <summary>Shards of partitions that change their drive.</summary>
    public required int Moves { get; init; }

    /// <summary>By number, those that are new among them.</summary>
    public required IReadOnlyList<LayoutDriveReport> Drives { get; init; }

    /// <summary>From which drive to which, the most first.</summary>
    public required IReadOnlyList<LayoutTransfer> Transfers { get; init; }

    /// <summary>
    /// The largest part that may fail at any moment of the change while reads and writes of the class STANDARD go on:
    /// zone, node, drive or nothing. It is in addition to the present failures. Null from older releases.
    /// </summary>
    public string? MayFail { get; init; }

    /// <summary>Says which single drive, node or zone the store will not survive losing after the change; null if there is none.</summary>
    public string? Warning { get; init; }

    /// <summary>Null in the answer to a change that is applied, and while the size of a drive that gives shards is unknown.</summary>
    public MoveEstimate? Estimate { get; init; }

    /// <summary>What the store offers now. Null from older releases.</summary>
    public LayoutSummary? Before { get; init; }

    /// <summary>What the store offers when the planned change has ended. Null from older releases.</summary>
    public LayoutSummary? After { get; init; }

    /// <summary>True if the change re-encodes the stored data with another erasure code.</summary>
    public bool ChangesCode { get; init; }

    /// <summary>An estimate of the object bytes to re-encode; null if the code stays or the size is unknown.</summary>
    public long? ReencodeBytes { get; init; }

    /// <summary>The sum of the additional bytes that the drives need at their peaks; null if that is unknown.</summary>
    public long? NeededBytes { get; init; }

    /// <summary>
    /// Sentences for the administrator, such as the reason why the code stays. Null from older releases.
    /// </summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>
    /// Further reasons to reconsider the change, such as a shared disk or less capacity. Null from older releases.
    /// </summary>
    public IReadOnlyList<string>? Warnings { get; init; }
}
