using Cairn.Tables;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>The bucket as nodes reach it: calls take time, fail before or after their effect, and outlive their callers.</summary>
internal sealed class SimTableStore(World world, MemoryBucket bucket, TableMutation mutation) : ITableStore
{
    private readonly SimRandom _random = SimRandom.Named(world.Seed, "table store");
    private readonly Dictionary<string, (StoredObject? Root, TimeSpan Replaced)> _formerRoots = [];

    public string Bucket => bucket.Bucket;

    /// <summary>The share of calls that fail, and also of those that are slow.</summary>
    public double FaultRate { get; set; }

    /// <summary>What a listing of the logs of all tables takes beside the call.</summary>
    public TimeSpan LogListingDelay { get; set; }

    /// <summary>Each node then believes that it alone consumes the partitions of a Kafka source.</summary>
    public bool HidesConsumers { get; set; }

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken) => CallAsync("read", key, () =>
        mutation == TableMutation.EarlyRoot && _formerRoots.TryGetValue(key, out var former) && former.Root is not null
        && world.Now - former.Replaced < TimeSpan.FromMilliseconds(100)
            ? Task.FromResult<StoredObject?>(former.Root)
            : bucket.ReadAsync(key, CancellationToken.None));

    public Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        CallAsync("copy", key, () => bucket.CopyToAsync(key, offset, length, destination, CancellationToken.None));

    public Task<string?> PutAsync(string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        if (mutation is TableMutation.OffsetAfterRows or TableMutation.OffsetBeforeRows
            && condition.MustBeAbsent && key.Contains("/" + LogEntry.SourcePrefix, StringComparison.Ordinal))
        {
            return PutApartAsync(key, content.ToArray());
        }

        Task<string?> put = CallAsync("put", key, async () =>
        {
            StoredObject? former = await bucket.ReadAsync(key, CancellationToken.None);
            bool isBlind = mutation == TableMutation.BlindCommit && condition.ETag is not null;
            string? etag = await bucket.PutAsync(key, content, isBlind ? PutCondition.None : condition, CancellationToken.None);
            if (etag is not null && key.StartsWith(StoreKeys.Roots, StringComparison.Ordinal))
            {
                _formerRoots[key] = (former, world.Now);
            }

            return etag;
        });
        return mutation == TableMutation.EarlyAnswer && key.StartsWith(StoreKeys.Log, StringComparison.Ordinal)
            ? Task.FromResult<string?>("early")
            : put;
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return PutAsync(key, bytes, PutCondition.None, cancellationToken);
    }

    public async Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        if (HidesConsumers && prefix == StoreKeys.SourceNodes)
        {
            return new StorePage([], false);
        }

        await (LogListingDelay > TimeSpan.Zero && prefix == StoreKeys.Log ? world.DelayAsync(LogListingDelay) : Task.CompletedTask);
        return await CallAsync("list", prefix, () => bucket.ListAsync(prefix, after, CancellationToken.None));
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) => CallAsync("delete", key, async () =>
    {
        await bucket.DeleteAsync(key, CancellationToken.None);
        return true;
    });

    private async Task<string?> PutApartAsync(string key, byte[] content)
    {
        LogHeader header = LogObject.Decode(key, content).Header;
        LogHeader behind = header with
        {
            Offset = header.Offset! with { Next = header.Offset.Next - header.Rows, LastMessage = null },
        };
        byte[] half = mutation == TableMutation.OffsetAfterRows && header.Rows > 0
            ? GzipLines.Pack(JsonText.Encode(behind), [GzipLines.Unpack(content, key).Lines])
            : GzipLines.Pack(JsonText.Encode(header with { Rows = 0, SizeBytes = 0 }), []);
        if (await CallAsync("put", key, () => bucket.PutAsync(key, half, PutCondition.Absent, default)) is null)
        {
            return null;
        }

        return await CallAsync("put", key, () => bucket.PutAsync(key, content, PutCondition.None, default));
    }

    private async Task<T> CallAsync<T>(string what, string key, Func<Task<T>> effect)
    {
        bool fails = _random.Chance(FaultRate);
        if (!fails || _random.Chance(0.7))
        {
            TimeSpan delay = fails && _random.Chance(0.5) ? _random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(8)) : NextDelay();
            Task<T> call = world.Root.RunAsync(async () =>
            {
                await world.DelayAsync(delay);
                world.Record("bucket", what, key);
                return await effect();
            });
            if (!fails)
            {
                T answer = await call;
                await world.DelayAsync(NextDelay());
                return answer;
            }
        }

        await world.DelayAsync(NextDelay());
        throw new TableException(TableError.Unavailable, "The store does not answer.");
    }

    private TimeSpan NextDelay() =>
        _random.Between(TimeSpan.FromMilliseconds(0.1), TimeSpan.FromMilliseconds(_random.Chance(FaultRate) ? 1500 : 8));
}
