using System.Security.Cryptography;
using Cairn.Tables;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>A bucket for tables in memory, without delays or faults. Any thread may use it.</summary>
internal sealed class MemoryBucket(TimeProvider time, int pageSize = 1000) : ITableStore
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, (StoredObject Stored, DateTimeOffset Modified)> _objects = new(StringComparer.Ordinal);

    public string Bucket => "tables";

    /// <summary>Bytes that were read in ranges, as data files are.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>Reads of ranges get no answer.</summary>
    public bool HoldsCopies { get; set; }

    /// <summary>It runs at the start of each read of a range.</summary>
    public Action? BeforeCopy { get; set; }

    /// <summary>Copies of these keys fail, as those of objects that have lost their data do.</summary>
    public HashSet<string> Unreadable { get; } = [];

    public string[] Keys(string prefix)
    {
        lock (_gate)
        {
            return [.. _objects.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))];
        }
    }

    /// <summary>Removes the names and roots of all tables.</summary>
    public Task LoseCatalogAsync() => this.DeleteAllAsync([.. Keys(StoreKeys.Names), .. Keys(StoreKeys.Roots)], CancellationToken.None);

    /// <summary>Copies the objects that the target lacks or has with other content, as a mirror or a restore does.</summary>
    public async Task MirrorAsync(MemoryBucket target, bool removes)
    {
        string[] keys = Keys("");
        await target.DeleteAllAsync(removes ? target.Keys("").Except(keys) : [], CancellationToken.None);
        foreach (string key in keys)
        {
            if (await ReadAsync(key, CancellationToken.None) is { } stored
                && stored.ETag != (await target.ReadAsync(key, CancellationToken.None))?.ETag)
            {
                await target.PutAsync(key, stored.Content, PutCondition.None, CancellationToken.None);
            }
        }
    }

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return Task.FromResult<StoredObject?>(_objects.GetValueOrDefault(key).Stored);
        }
    }

    public async Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken)
    {
        BeforeCopy?.Invoke();
        if (Unreadable.Contains(key))
        {
            throw new TableException(TableError.Unavailable, $"{key} cannot be read.");
        }

        await (HoldsCopies ? new TaskCompletionSource().Task.WaitAsync(cancellationToken) : Task.CompletedTask);
        StoredObject? stored = await ReadAsync(key, cancellationToken);
        lock (_gate)
        {
            destination.Write(stored is null ? [] : stored.Content.AsSpan((int)offset, (int)length));
            CopiedBytes += length;
            return stored is not null;
        }
    }

    public Task<string?> PutAsync(string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        StoredObject stored = new(content.ToArray(), Convert.ToHexString(SHA256.HashData(content.Span)));
        lock (_gate)
        {
            bool holds = condition == PutCondition.None || condition.ETag == _objects.GetValueOrDefault(key).Stored?.ETag;
            if (holds)
            {
                _objects[key] = (stored, time.GetUtcNow());
            }

            return Task.FromResult(holds ? stored.ETag : null);
        }
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return PutAsync(key, bytes, PutCondition.None, cancellationToken);
    }

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            ListedObject[] found = [.. _objects
                .Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(pair.Key, after) > 0)
                .Take(pageSize + 1)
                .Select(pair => new ListedObject(pair.Key, pair.Value.Stored.Content.Length, pair.Value.Modified))];
            return Task.FromResult(new StorePage([.. found.Take(pageSize)], found.Length > pageSize));
        }
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _objects.Remove(key);
            return Task.CompletedTask;
        }
    }
}
