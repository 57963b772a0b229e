using Cairn.Tables.Core;
using Cairn.Tables.Folding;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Streaming;

/// <summary>What all sources of a node share.</summary>
internal sealed record SourceParts(TableCore Core, Folder Folder, LogWatch Watch, TableWrites Writes)
{
    public SourceCatalog Catalog { get; } = new(Core.Parts);

    public RejectedMessages Rejected { get; } = new(Core, Writes);

    public TopicLanes LanesOf(SourceDefinition source) => new(Core, Folder, source.TableId, source.Topic);
}
