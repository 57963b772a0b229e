namespace Cairn.Tables.Streaming;

/// <summary>The state of a source on all nodes. It contains no secret.</summary>
public sealed record SourceStatus(string Name, string Table, string RejectedTable, string Topic, string Brokers)
{
    public SourceState State { get; init; }

    /// <summary>The cause and the remedy, or null if there is no error.</summary>
    public string? Error { get; init; }

    /// <summary>The sum over all partitions, or null if the lag of one is unknown.</summary>
    public long? Lag { get; init; }

    /// <summary>The number of messages that have become rows.</summary>
    public long Rows { get; init; }

    /// <summary>The number of messages that went to the table of rejected messages.</summary>
    public long Rejected { get; init; }

    public IReadOnlyList<PartitionStatus> Partitions { get; init; } = [];
}
