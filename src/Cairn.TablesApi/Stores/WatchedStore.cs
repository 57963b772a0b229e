using System.Diagnostics;
using System.Xml;
using Cairn.Client.S3;
using Cairn.Objects.Engine.Data;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Metrics;

namespace Cairn.TablesApi.Stores;

/// <summary>Bounds and measures the calls to a store, and turns every failure into the one that the seam promises.</summary>
internal sealed class WatchedStore(ITableStore store, TableMetrics metrics) : ITableStore
{
    /// <summary>A call may take this long, and a second more for each MiB. A balancer commonly gives up after 50 seconds.</summary>
    public const int TimeoutSeconds = 20;

    public string Bucket => store.Bucket;

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken) =>
        CallAsync("get", 0, token => store.ReadAsync(key, token), cancellationToken);

    public Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        CallAsync("get", length, token => store.CopyToAsync(key, offset, length, destination, token), cancellationToken);

    public Task<bool> CopyRangesAsync(
        string key, IReadOnlyList<ByteRange> ranges, Stream destination, CancellationToken cancellationToken) => CallAsync(
        "get", ranges.Sum(range => range.Length), token => store.CopyRangesAsync(key, ranges, destination, token), cancellationToken);

    public Task<string?> PutAsync(string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken) =>
        CallAsync("put", content.Length, token => store.PutAsync(key, content, condition, token), cancellationToken);

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        CallAsync("put", content.Length, token => DoneAsync(store.UploadAsync(key, content, token)), cancellationToken);

    public Task UploadBeyondQuotaAsync(string key, Stream content, CancellationToken cancellationToken) =>
        CallAsync("put", content.Length, token => DoneAsync(store.UploadBeyondQuotaAsync(key, content, token)), cancellationToken);

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken) =>
        CallAsync("list", 0, token => store.ListAsync(prefix, after, token), cancellationToken);

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        CallAsync("delete", 0, token => DoneAsync(store.DeleteAsync(key, token)), cancellationToken);

    private static async Task<bool> DoneAsync(Task call)
    {
        await call;
        return true;
    }

    private async Task<T> CallAsync<T>(
        string name, long sizeBytes, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        bool isSuccess = false;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(TimeoutSeconds + (sizeBytes >> 20)));
        try
        {
            T result = await call(limit.Token);
            isSuccess = true;
            return result;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TableException(TableError.Unavailable, "The store did not respond in time. Try again.");
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException or IOException or XmlException
            or DataUnavailableException or InvalidDataException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new TableException(TableError.Unavailable, $"The store cannot be used: {failure.Message}", failure);
        }
        finally
        {
            metrics.CountStoreCall(name, isSuccess, Stopwatch.GetElapsedTime(start));
        }
    }
}
