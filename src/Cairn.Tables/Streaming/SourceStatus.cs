using Cairn.Tables.Messages;

namespace Cairn.Tables.Streaming;

/// <summary>The state of a source on all nodes. It contains no secret.</summary>
public sealed record SourceStatus(string Name, string Table, string RejectedTable, string Topic, string Brokers)
{
    public SourceState State { get; init; }

    /// <summary>The cause and the remedy, or null if there is no error.</summary>
    public string? Error { get; init; }

    /// <summary>The sum over all partitions, or null if the lag of one is unknown.</summary>
    public long? Lag { get; init; }

    /// <summary>The number of rows that messages have written or deleted.</summary>
    public long Rows { get; init; }

    /// <summary>The number of messages that went to the table of rejected messages.</summary>
    public long Rejected { get; init; }

    /// <summary>The number of rows that have a value in the column _rest, because it fits no other.</summary>
    public long Misfits { get; init; }

    /// <summary>Describes one of those rows.</summary>
    public string? MisfitExample { get; init; }

    /// <summary>Says that messages wait behind an open transaction, or that the table is running out of columns.</summary>
    public string? Warning { get; init; }

    public SourceMapping? Mapping { get; init; }

    public IReadOnlyList<PartitionStatus> Partitions { get; init; } = [];
}
