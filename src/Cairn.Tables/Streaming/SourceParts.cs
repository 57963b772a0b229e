using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Streaming;

/// <summary>What all sources of a node share.</summary>
internal sealed record SourceParts(TableCore Core, Flusher Flusher, LogWatch Watch, TableWrites Writes)
{
    public SourceCatalog Catalog { get; } = new(Core.Parts);

    public RejectedMessages Rejected { get; } = new(Core, Writes);

    public TopicLanes LanesOf(SourceDefinition source) => new(Core, Flusher, source.TableId, source.Topic);
}
