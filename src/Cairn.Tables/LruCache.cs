namespace Cairn.Tables;

/// <summary>Keeps the values that were used last, up to a total size. Any thread may use it.</summary>
public sealed class LruCache<TValue>(long capacityBytes)
    where TValue : class
{
    private const int EntryBytes = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, LinkedListNode<(string Key, TValue Value, long SizeBytes)>> _entries = [];
    private readonly LinkedList<(string Key, TValue Value, long SizeBytes)> _order = new();
    private long _sizeBytes;

    public TValue? Find(string key)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry))
            {
                return null;
            }

            _order.Remove(entry);
            _order.AddLast(entry);
            return entry.Value.Value;
        }
    }

    public TValue Put(string key, TValue value, long sizeBytes)
    {
        sizeBytes += EntryBytes + (2 * key.Length);
        lock (_gate)
        {
            Remove(key);
            _entries[key] = _order.AddLast((key, value, sizeBytes));
            _sizeBytes += sizeBytes;
            while (_sizeBytes > capacityBytes)
            {
                Remove(_order.First!.Value.Key);
            }
        }

        return value;
    }

    /// <summary>Callers that ask for the same key together receive the same value.</summary>
    public TValue GetOrAdd(string key, Func<TValue> create, long sizeBytes = 0)
    {
        lock (_gate)
        {
            return Find(key) ?? Put(key, create(), sizeBytes);
        }
    }

    public void Remove(string key)
    {
        lock (_gate)
        {
            if (_entries.Remove(key, out var entry))
            {
                _order.Remove(entry);
                _sizeBytes -= entry.Value.SizeBytes;
            }
        }
    }
}
