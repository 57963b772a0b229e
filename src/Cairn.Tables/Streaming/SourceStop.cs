namespace Cairn.Tables.Streaming;

/// <summary>Why a source waits for an operator.</summary>
/// <param name="Reason">The cause, in complete sentences.</param>
/// <param name="VoidOffsets">By partition, offsets that stay invalid even if the partition grows past them.</param>
internal sealed record SourceStop(string Reason, IReadOnlyDictionary<int, long> VoidOffsets)
{
    public string Explain(string source) => $"{Reason} To accept this and continue, resume the source with a start: "
        + $"cairn sql source resume {source} --start earliest";
}
