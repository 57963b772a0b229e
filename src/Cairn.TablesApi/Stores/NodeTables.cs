using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.Tables;
using Cairn.Tables.Storage;

namespace Cairn.TablesApi.Stores;

/// <summary>Gives other parts of a node read access to the tables in its store, even if the node does not serve tables.</summary>
public static class NodeTables
{
    public static TableEnvironment OpenForReading(ObjectStore store, string bucket, StoreEnvironment environment)
    {
        NodeTableStore tables = new(store, bucket)
        {
            ApplyBucketSettings = static (_, _, _, _) => throw new InvalidOperationException("The tables were opened for reading only."),
        };
        return new TableEnvironment(tables, new TableOptions { NodeId = "" }, environment.Time, environment.Entropy, environment.Work)
        {
            Memory = environment.Memory,
        };
    }
}
