namespace Cairn.Objects.Lifecycle;

/// <summary>Counts the expired data that this node has kept in its last pass because it is still owed to a target.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class WaitingBytes
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _byBucket = [];
    private DateTimeOffset _midnight;

    /// <summary>Forgets the count of an earlier pass.</summary>
    public void Enter(DateTimeOffset midnight)
    {
        lock (_gate)
        {
            if (_midnight != midnight)
            {
                _byBucket.Clear();
                _midnight = midnight;
            }
        }
    }

    public void Add(string bucket, long bytes)
    {
        lock (_gate)
        {
            _byBucket[bucket] = _byBucket.GetValueOrDefault(bucket) + bytes;
        }
    }

    /// <summary>Returns the bytes by bucket, unless their pass is older than a time.</summary>
    public Dictionary<string, long> Read(DateTimeOffset oldest)
    {
        lock (_gate)
        {
            return _midnight >= oldest ? new(_byBucket) : [];
        }
    }
}
