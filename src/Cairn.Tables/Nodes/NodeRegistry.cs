using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Nodes;

/// <summary>Knows the nodes that serve a bucket's tables, by an object that each of them rewrites, and shares work among them.</summary>
/// <remarks>A node writes nothing before there is a table. Ages are compared by the store's clock alone.</remarks>
internal sealed class NodeRegistry(TableEnvironment parts)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);
    private static readonly TimeSpan MaxDeviation = TimeSpan.FromMinutes(15);

    private readonly string _key = StoreKeys.Nodes + Uri.EscapeDataString(parts.Options.NodeId);
    private volatile string[] _running = [];
    private volatile Tuple<DateTimeOffset, long>? _announced;

    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(10);

    /// <summary>This node's clock against the store's, also if it has jumped since the last announcement.</summary>
    private TimeSpan Deviation => parts.Time.GetUtcNow() - _announced!.Item1 - parts.Time.GetElapsedTime(_announced.Item2);

    /// <summary>Whether the bucket has had a table.</summary>
    public bool IsInUse => _running.Length > 0;

    /// <summary>Whether this node may delete by age. It may not while its clock and the store's disagree.</summary>
    /// <exception cref="TableException">Unavailable: they do.</exception>
    public bool MayMaintain() => IsInUse && (Deviation.Duration() < MaxDeviation ? true : throw new TableException(
        TableError.Unavailable,
        $"This node's clock differs from the store's by {Deviation.TotalMinutes:0} minutes. Synchronize the clocks."));

    /// <summary>Rendezvous hashing: when a node comes or goes, only its own share moves.</summary>
    public bool Owns(string subject) =>
        (_running.MaxBy(key => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(key + subject)))) ?? _key) == _key;

    public async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        if (!IsInUse && (await parts.Store.ListAsync(StoreKeys.Names, "", cancellationToken)).Objects.Count == 0)
        {
            return;
        }

        await parts.Store.PutAsync(_key, Encoding.UTF8.GetBytes(parts.Options.Address), PutCondition.None, cancellationToken);
        List<(ListedObject Node, TimeSpan Age)> nodes = await ListAgesAsync(cancellationToken);
        _announced = Tuple.Create(nodes.Select(node => node.Node.Modified + node.Age).FirstOrDefault(), parts.Time.GetTimestamp());
        _running = [.. nodes.Where(node => node.Age < Silence).Select(node => node.Node.Key)];
        await parts.Store.DeleteAllAsync(nodes.Where(node => node.Age > Memory).Select(node => node.Node.Key), cancellationToken);
    }

    public Task LeaveAsync() => IsInUse ? parts.Store.DeleteAsync(_key, CancellationToken.None) : Task.CompletedTask;

    public async Task<IReadOnlyList<TableNode>> ListAsync(CancellationToken cancellationToken)
    {
        List<TableNode> others = await StoreCalls.MapAsync(
            (await ListAgesAsync(cancellationToken)).Where(node => node.Node.Key != _key),
            async node => new TableNode(
                Uri.UnescapeDataString(node.Node.Key[StoreKeys.Nodes.Length..]),
                Encoding.UTF8.GetString((await parts.Store.ReadAsync(node.Node.Key, cancellationToken))?.Content ?? []),
                node.Node.Modified,
                node.Age < Silence));
        TableNode own = new(parts.Options.NodeId, parts.Options.Address, parts.Time.GetUtcNow(), true);
        return [.. others.Append(own).OrderBy(node => node.Id, StringComparer.Ordinal)];
    }

    private async Task<List<(ListedObject Node, TimeSpan Age)>> ListAgesAsync(CancellationToken cancellationToken)
    {
        List<ListedObject> listed = await parts.Store.ListAllAsync(StoreKeys.Nodes, cancellationToken);
        DateTimeOffset now = listed.Find(node => node.Key == _key)?.Modified ?? parts.Time.GetUtcNow();
        return [.. listed.Select(node => (node, now - node.Modified))];
    }
}
