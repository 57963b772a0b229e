using System.Text;
using Cairn.Tables.Storage;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A bucket in memory that allows everything and records what is fetched.</summary>
internal sealed class MemoryObjects : ICallerBucket
{
    private readonly SortedDictionary<string, SourceObject> _objects = new(StringComparer.Ordinal);
    private long _fetchedBytes;

    public Action? AfterCopy { get; set; }

    /// <summary>Returns the number of bytes fetched since the last call.</summary>
    public long TakeFetchedBytes() => Interlocked.Exchange(ref _fetchedBytes, 0);

    public void Put(string key, string text) => Put(key, Encoding.UTF8.GetBytes(text));

    public void Put(string key, byte[] content, bool isEncrypted = false, long? claimedSize = null)
    {
        string identity = Guid.NewGuid().ToString();
        _objects[key] = new($"s3://lake/{key}", identity, claimedSize ?? content.Length, isEncrypted, async (ranges, to, token) =>
        {
            if (_objects[key].Identity != identity)
            {
                return false;
            }

            foreach (ByteRange range in ranges)
            {
                to.Position = range.Offset;
                await to.WriteAsync(content.AsMemory((int)range.Offset, (int)range.Length), token);
                Interlocked.Add(ref _fetchedBytes, range.Length);
            }

            AfterCopy?.Invoke();
            return true;
        });
    }

    public bool MayList(string prefix) => true;

    public bool MayRead(string key) => true;

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken) => Task.FromResult(new StorePage(
        [.. _objects.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(pair => new ListedObject(pair.Key, pair.Value.SizeBytes, default))],
        HasMore: false));

    public Task<SourceObject?> FindAsync(string key, CancellationToken cancellationToken) =>
        Task.FromResult(_objects.GetValueOrDefault(key));

    public Task PutAsync(string key, string contentType, Stream content, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
