namespace Cairn.Client.Admin;

/// <summary>A check of what is stored: how far it is, and what it found.</summary>
public sealed record HealReport
{
    public required string Id { get; init; }

    /// <summary>False in the answer to a request for a check while another one goes on, which is the one described.</summary>
    public bool IsNew { get; init; }

    /// <summary>Null: all buckets.</summary>
    public string? Bucket { get; init; }

    public string? Prefix { get; init; }

    public bool Verify { get; init; }

    /// <summary>running or done.</summary>
    public required string State { get; init; }

    /// <summary>It is done, every node has looked at its drives, and nothing is missing or damaged.</summary>
    public required bool IsWhole { get; init; }

    public DateTimeOffset Started { get; init; }

    public double Seconds { get; init; }

    /// <summary>Null if no contents were compared: without Verify, or if the node that started the check is too old for it.</summary>
    public HealContentReport? Contents { get; init; }

    /// <summary>Sorted by name.</summary>
    public required IReadOnlyList<HealNodeReport> Nodes { get; init; }
}
