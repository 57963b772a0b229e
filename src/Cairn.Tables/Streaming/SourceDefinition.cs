using System.Text.Json.Serialization;
using Cairn.Tables.Messages;

namespace Cairn.Tables.Streaming;

/// <summary>A source as it is stored. Its offsets are in its table.</summary>
/// <param name="Name">The name of the source.</param>
/// <param name="TableId">The table, whatever its name becomes.</param>
/// <param name="Table">The name that the table had when the source was created.</param>
/// <param name="Topic">The name of the topic.</param>
/// <param name="Brokers">A copy for display. Connections use only the encrypted settings.</param>
internal sealed record SourceDefinition(string Name, string TableId, string Table, string Topic, string Brokers)
{
    /// <summary>The encrypted connection settings.</summary>
    public string Connection { get; init; } = "";

    /// <summary>Every change gets a new one.</summary>
    public string Revision { get; init; } = "";

    public bool IsPaused { get; init; }

    /// <summary>Why the source waits for an operator, or null.</summary>
    public string? Stop { get; init; }

    /// <summary>Null if its messages are plain JSON.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SourceMapping? Mapping { get; init; }

    /// <summary>False for a source of an earlier release, which stores "20" in the column _rest and not as a number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ConvertsValues { get; init; }

    /// <summary>The settings are bound to this text, so that a writer of the bucket cannot redirect them.</summary>
    public string GetOwner() => $"{Name} {TableId} {Topic}";

    public SourceState ComputeState(bool hasTable, string? error)
    {
        if (Stop is not null || !hasTable)
        {
            return SourceState.Stopped;
        }

        if (IsPaused)
        {
            return SourceState.Paused;
        }

        return error is null ? SourceState.Running : SourceState.Failing;
    }
}
