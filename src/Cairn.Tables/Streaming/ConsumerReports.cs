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
        if (!(await ReadAsync(ownKey)).SequenceEqual(own))
        {
            await core.Store.PutAsync(ownKey, JsonText.Encode(own), PutCondition.None, cancellationToken);
        }

        List<ConsumerReport> all = [.. own];
        List<ListedObject> listed = await core.Store.ListAllAsync(StoreKeys.SourceNodes, cancellationToken);
        foreach (ListedObject other in listed.Where(item => item.Key != ownKey))
        {
            if (core.Nodes.IsRunning(Uri.UnescapeDataString(other.Key[StoreKeys.SourceNodes.Length..])))
            {
                all.AddRange(await ReadAsync(other.Key));
            }
            else if (core.Time.GetUtcNow() - other.Modified > MaxAge)
            {
                await core.Store.DeleteAsync(other.Key, cancellationToken);
            }
        }

        return all;

        async Task<ConsumerReport[]> ReadAsync(string key) =>
            await core.Store.ReadAsync(key, cancellationToken) is { } stored
                ? JsonText.Decode<ConsumerReport[]>(stored.Content, $"The object {key}")
                : [];
    }
}
