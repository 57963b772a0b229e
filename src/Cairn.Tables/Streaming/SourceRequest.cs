using Cairn.Tables.Messages;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <param name="Name">The name of the source.</param>
/// <param name="Table">The table, which is created if it does not exist.</param>
/// <param name="Address">The topic and its brokers.</param>
/// <param name="Start">"earliest", "latest" or a time. Null means "earliest".</param>
public sealed record SourceRequest(string Name, string Table, TopicAddress Address, string? Start = null)
{
    /// <summary>Null keeps the mapping of an existing source.</summary>
    public SourceMapping? Mapping { get; init; }

    /// <summary>It only shows what the source would do.</summary>
    public bool IsDryRun { get; init; }
}
