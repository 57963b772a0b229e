using Cairn.Tables.Core;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Streaming;

/// <summary>Exchanges the nodes' reports through the bucket. A node writes only when its reports change.</summary>
internal static class ConsumerReports
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    /// <summary>Publishes this node's reports, and returns those of all running nodes.</summary>
    public static async Task<List<ConsumerReport>> ExchangeAsync(
        TableCore core, ConsumerReport[] own, CancellationToken cancellationToken)
    {
        string ownKey = StoreKeys.SourceNodes + Uri.EscapeDataString(core.Parts.Options.NodeId);
        if (!(await ReadAsync(core.Store, ownKey, cancellationToken)).SequenceEqual(own))
        {
            try
            {
                await core.Store.PutAsync(ownKey, JsonText.Encode(own), PutCondition.None, cancellationToken);
            }
            catch (TableException failure)
            {
                // The status must stay readable while the bucket is full.
                core.NoteFailure(TableJobs.Sources, "Reporting the state of the Kafka sources", failure);
            }
        }

        List<ConsumerReport> all = [.. own];
        List<ListedObject> listed = await core.Store.ListAllAsync(StoreKeys.SourceNodes, cancellationToken);
        foreach (ListedObject other in listed.Where(item => item.Key != ownKey))
        {
            if (core.Nodes.IsRunning(Uri.UnescapeDataString(other.Key[StoreKeys.SourceNodes.Length..])))
            {
                all.AddRange(await ReadAsync(core.Store, other.Key, cancellationToken));
            }
            else if (core.Time.GetUtcNow() - other.Modified > MaxAge)
            {
                await core.Store.DeleteAsync(other.Key, cancellationToken);
            }
        }

        return all;
    }

    private static async Task<ConsumerReport[]> ReadAsync(
        ITableStore store, string key, CancellationToken cancellationToken)
    {
        StoredObject? stored = await store.ReadAsync(key, cancellationToken);
        try
        {
            return stored is null ? [] : JsonText.Decode<ConsumerReport[]>(stored.Content, key);
        }
        catch (TableException)
        {
            // Its node reads it as empty too, and then replaces it.
            return [];
        }
    }
}
