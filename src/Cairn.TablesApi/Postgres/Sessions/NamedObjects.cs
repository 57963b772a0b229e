using Cairn.Primitives.Memory;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The prepared statements or the portals of a session, bounded by their number and by the memory of the whole port.</summary>
/// <remarks>Invariant: a small unnamed object is always accepted, so other sessions cannot block ordinary queries.</remarks>
internal sealed class NamedObjects<T>(string noun, int maxCount, MemoryShare memory, string unknownState, string duplicateState)
{
    /// <summary>One session must leave most of the memory to the others.</summary>
    private const int SessionFraction = 4;

    private readonly Dictionary<string, (T Value, MemoryLease? Memory)> _items = [];

    public IEnumerable<T> Values => _items.Values.Select(item => item.Value);

    public bool Contains(string name) => _items.ContainsKey(name);

    public T Get(string name) => _items.TryGetValue(name, out var item)
        ? item.Value
        : throw new SqlStateException(unknownState, $"The {noun} \"{name}\" does not exist.");

    public void Add(string name, T value, long sizeBytes)
    {
        if (name.Length == 0)
        {
            Remove(name);
        }
        else if (_items.ContainsKey(name))
        {
            throw new SqlStateException(duplicateState, $"The {noun} \"{name}\" already exists.");
        }
        else if (_items.Count - (_items.ContainsKey("") ? 1 : 0) >= maxCount)
        {
            throw new SqlStateException(SqlState.LimitExceeded, $"A connection can have at most {maxCount} {noun}s. Close some of them.");
        }
        else if (sizeBytes + _items.Values.Sum(item => item.Memory?.Bytes) > memory.CapacityBytes / SessionFraction)
        {
            throw new SqlStateException(SqlState.LimitExceeded, $"The {noun}s of this connection are too large. Close some of them.");
        }

        MemoryLease? lease = null;
        if (name.Length > 0 || sizeBytes > TableCalls.UnreservedBodyBytes)
        {
            lease = memory.TryReserve(sizeBytes) ?? throw new SqlStateException(
                SqlState.InsufficientResources, $"The node has no memory for another {noun}. Close some, or give the node more memory.");
        }

        _items.Add(name, (value, lease));
    }

    public void Remove(string name)
    {
        if (_items.Remove(name, out var item))
        {
            (item.Value as IDisposable)?.Dispose();
            item.Memory?.Dispose();
        }
    }

    public void RemoveAll(Func<T, bool> isRemoved) =>
        _items.Keys.Where(name => isRemoved(_items[name].Value)).ToList().ForEach(Remove);

    public void Clear() => RemoveAll(_ => true);
}
