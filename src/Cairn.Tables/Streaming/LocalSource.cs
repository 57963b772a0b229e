using Cairn.Tables.Core;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>One node's state for one revision of a source.</summary>
/// <remarks>Concurrency: each property has one writer, either the supervisor or the consumer.</remarks>
internal sealed class LocalSource(TableCore core, SourceDefinition definition, SourceCounters counters)
{
    private const long UnknownLag = -1;

    private const string Resting = "The tables bucket is a copy, so the source waits. To read the topic here, resume "
        + "the source with: cairn sql source resume";

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private long _lag = UnknownLag;
    private long? _loggedAt;

    public SourceDefinition Definition => definition;

    public SourceCounters Counters => counters;

    /// <summary>Null while this node cannot decrypt the connection settings.</summary>
    public TopicAddress? Address { get; set; }

    /// <summary>Null unless the consumer is running.</summary>
    public ITopicReader? Reader { get; set; }

    public PartitionAssignment Assignment { get; set; } = new(definition.Name, []);

    public long FetchBytes { get; set; }

    /// <summary>The node's memory, divided by the number of sources.</summary>
    public long MemoryBytes { get; set; }

    public bool IsConnected { get; set; } = true;

    public bool HasTable { get; set; } = true;

    public string? Error { get; private set; }

    /// <summary>Why no node consumes the topic; null if one does.</summary>
    public string? Obstacle => Assignment.NodeCount > 0 ? null : Address is null ? SourceCatalog.Undecryptable : Resting;

    /// <summary>The lag of this node's partitions.</summary>
    public long? Lag
    {
        get => Volatile.Read(ref _lag) is not UnknownLag and var lag ? lag : null;
        set => Volatile.Write(ref _lag, value ?? UnknownLag);
    }

    /// <summary>Records the failure of a round, or null for a success.</summary>
    public void NoteOutcome(Exception? failure)
    {
        Error = failure?.Message;
        if (failure is null)
        {
            return;
        }

        counters.CountError();
        if (_loggedAt is not { } last || core.Time.GetElapsedTime(last) >= LogInterval)
        {
            _loggedAt = core.Time.GetTimestamp();
            core.NoteFailure(TableJobs.Sources, $"The Kafka source {definition.Name}", failure);
        }
    }

    public ConsumerReport ToReport() =>
        new(core.Parts.Options.NodeId, definition.Name, definition.Revision, IsConnected, Error);

    public SourceMetrics ToMetrics(string? supervisorError)
    {
        // A node with another key is not at fault, as long as some node can consume the topic.
        string? error = Obstacle ?? Error ?? supervisorError;
        return counters.ToMetrics(definition.Name, definition.ComputeState(HasTable, error), Lag);
    }
}
