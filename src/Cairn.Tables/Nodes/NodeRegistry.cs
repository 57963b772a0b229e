using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Nodes;

/// <summary>Knows the nodes that serve a bucket's tables, by an object that each of them writes, and shares work among them.</summary>
/// <remarks>
/// Rule: a node is running if it has recently rewritten its object or responded to a question. The nodes of a store ask each other, so
/// they need not wake the drives. They rewrite their objects only while a node is running that cannot be asked, such as a separate
/// process or an older release, because that node sees nothing but the objects.
/// Invariants: a node writes nothing before there is a table, and nothing into a copy whose tables rest. Ages are compared by
/// the store's clock alone.
/// </remarks>
internal sealed class NodeRegistry(TableEnvironment parts)
{
    /// <summary>Follows the address in the object of a node that can read encrypted results.</summary>
    private const char SealMark = '\n';

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);
    private static readonly TimeSpan MaxDeviation = TimeSpan.FromMinutes(15);

    private readonly string _key = KeyOf(parts.Options.NodeId);
    private readonly long _started = parts.Time.GetTimestamp();
    private readonly ConcurrentDictionary<string, long> _respondedAt = new(StringComparer.Ordinal);
    private volatile string[] _running = [];
    private volatile Tuple<DateTimeOffset, long>? _announced;
    private volatile bool _canAskAll;

    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(10);

    /// <summary>This node's clock against the store's, also if it has jumped since the last announcement.</summary>
    private TimeSpan Deviation => parts.Time.GetUtcNow() - StoreTime;

    private DateTimeOffset StoreTime =>
        _announced is { } last ? last.Item1 + parts.Time.GetElapsedTime(last.Item2) : parts.Time.GetUtcNow();

    /// <summary>Whether the bucket has had a table, and its tables do not rest.</summary>
    public bool IsInUse => _running.Length > 0;

    /// <summary>Whether every running node responds to questions. If so, none is a separate process or an older release.</summary>
    public bool CanAskAll => _canAskAll;

    /// <summary>Whether this is a separate process whose clock is behind the store's, or has not been compared with it yet.</summary>
    public bool MayBeBehind => parts.Time is not NodeClock && (_announced is null || Deviation < -MaxDeviation);

    /// <summary>Whether this node may delete by age. It may not while its clock and the store's disagree.</summary>
    /// <exception cref="TableException">Unavailable: they do.</exception>
    public bool MayMaintain() => IsInUse && (Deviation.Duration() < MaxDeviation ? true : throw new TableException(
        TableError.Unavailable,
        $"This node's clock differs from the store's by {Deviation.TotalMinutes:0} minutes. Synchronize the clocks."));

    /// <summary>Before this node has listed the others, it assumes that all of them are running.</summary>
    public bool IsRunning(string nodeId) => !IsInUse || _running.Contains(KeyOf(nodeId));

    /// <summary>Rendezvous hashing: when a node comes or goes, only its own share moves.</summary>
    public bool Owns(string subject) =>
        (_running.MaxBy(key => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(key + subject)))) ?? _key) == _key;

    public async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        if (await parts.Home!.IsCopyAsync(cancellationToken))
        {
            _running = [];
            return;
        }

        if (!IsInUse && (await parts.Store.ListAsync(StoreKeys.Names, "", cancellationToken)).Objects.Count == 0)
        {
            return;
        }

        if (await TryListWithoutWritingAsync(cancellationToken) is not { } listed)
        {
            byte[] content = Encoding.UTF8.GetBytes(parts.Options.Address + SealMark);
            await parts.Store.PutAsync(_key, content, PutCondition.None, cancellationToken);
            listed = await parts.Store.ListAllAsync(StoreKeys.Nodes, cancellationToken);
            _announced = Tuple.Create(listed.Find(node => node.Key == _key)?.Modified ?? parts.Time.GetUtcNow(), parts.Time.GetTimestamp());
        }

        string[] running = [.. listed.Where(node => AgeOf(node) < Silence).Select(node => node.Key)];
        _canAskAll = running.All(key => _respondedAt.TryGetValue(key, out long at) && parts.Time.GetElapsedTime(at) < Silence);
        _running = running;

        // An old object may belong to a node that was still responding when this process started.
        if (parts.AskNodesAsync is null || parts.Time.GetElapsedTime(_started) > Memory)
        {
            await parts.Store.DeleteAllAsync(listed.Where(node => AgeOf(node) > Memory).Select(node => node.Key), cancellationToken);
        }
    }

    public Task LeaveAsync() => IsInUse ? parts.Store.DeleteAsync(_key, CancellationToken.None) : Task.CompletedTask;

    public async Task<IReadOnlyList<TableNode>> ListAsync(CancellationToken cancellationToken)
    {
        List<TableNode> others = await StoreCalls.MapAsync(
            (await parts.Store.ListAllAsync(StoreKeys.Nodes, cancellationToken)).Where(node => node.Key != _key),
            async node => new TableNode(
                Uri.UnescapeDataString(node.Key[StoreKeys.Nodes.Length..]),
                (await ReadAsync(node, cancellationToken))?.TrimEnd(SealMark) ?? "",
                StoreTime - AgeOf(node),
                AgeOf(node) < Silence));
        TableNode own = new(parts.Options.NodeId, parts.Options.Address, parts.Time.GetUtcNow(), true);
        return [.. others.Append(own).OrderBy(node => node.Id, StringComparer.Ordinal)];
    }

    /// <summary>Whether a separate process is running that cannot read encrypted results.</summary>
    public async Task<bool> HasOlderProcessAsync(CancellationToken cancellationToken)
    {
        IEnumerable<ListedObject> others = (await parts.Store.ListAllAsync(StoreKeys.Nodes, cancellationToken))
            .Where(node => node.Key != _key && !_respondedAt.ContainsKey(node.Key) && AgeOf(node) < Silence);
        List<string?> contents = await StoreCalls.MapAsync(others, node => ReadAsync(node, cancellationToken));
        return contents.Exists(content => content?.EndsWith(SealMark) == false);
    }

    private static string KeyOf(string id) => StoreKeys.Nodes + Uri.EscapeDataString(id);

    private async Task<string?> ReadAsync(ListedObject node, CancellationToken cancellationToken) =>
        await parts.Store.ReadAsync(node.Key, cancellationToken) is { } stored
            ? Encoding.UTF8.GetString(stored.Content)
            : null;

    /// <summary>The time since the node last wrote its object or responded.</summary>
    private TimeSpan AgeOf(ListedObject node)
    {
        TimeSpan written = AgeOfObject(node);
        TimeSpan responded = _respondedAt.TryGetValue(node.Key, out long at) ? parts.Time.GetElapsedTime(at) : TimeSpan.MaxValue;
        return responded < written ? responded : written;
    }

    /// <summary>An object that a wrong clock has dated in the future is no sign of life.</summary>
    private TimeSpan AgeOfObject(ListedObject node) =>
        node.Modified.IsAheadOf(StoreTime) ? node.Modified - StoreTime : StoreTime - node.Modified;

    /// <returns>The objects of all nodes, or null if this node must write its own first.</returns>
    private async Task<List<ListedObject>?> TryListWithoutWritingAsync(CancellationToken cancellationToken)
    {
        if (parts.AskNodesAsync is not { } ask)
        {
            return null;
        }

        HashSet<string> responding = [_key, .. (await ask(cancellationToken)).Select(KeyOf)];
        foreach (string key in responding)
        {
            _respondedAt[key] = parts.Time.GetTimestamp();
        }

        // Only a write reveals the store's clock, which must be read again after this node's clock has jumped.
        if (_announced is null || Deviation.Duration() > Interval)
        {
            return null;
        }

        List<ListedObject> listed = await parts.Store.ListAllAsync(StoreKeys.Nodes, cancellationToken);
        bool hasReader = listed.Exists(node => !responding.Contains(node.Key) && AgeOfObject(node) < Silence);
        return hasReader || !listed.Exists(node => node.Key == _key) ? null : listed;
    }
}
