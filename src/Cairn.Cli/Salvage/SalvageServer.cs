using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Salvage;

/// <summary>Replays the history of each salvaged key in a new or empty bucket of an S3 server.</summary>
/// <remarks>
/// Invariant: undecided and deleted versions go to a separate bucket, where no application finds them.
/// </remarks>
/// <param name="options">The server and its credentials.</param>
/// <param name="prefix">The text to put before the name of each bucket.</param>
public sealed class SalvageServer(S3ClientOptions options, string prefix) : ISalvageTarget
{
    private const string ReviewBucket = "salvage-review";
    private const int MaxKeyBytes = 1024;

    /// <summary>One part of an upload is decoded while the other is sent.</summary>
    private const int BuffersPerUpload = 2;

    private readonly S3Client _client = new(options);
    private readonly ConcurrentDictionary<string, Lazy<Task>> _created = [];
    private readonly ConcurrentDictionary<string, Lazy<Task>> _versioned = [];

    public async Task EnsureBucketAsync(string bucket, bool isVersioned, CancellationToken cancellationToken)
    {
        string name = prefix + bucket;
        await RunOnceAsync(_created, async () =>
        {
            if (!await _client.HasBucketAsync(name, cancellationToken))
            {
                await _client.CreateBucketAsync(name, cancellationToken);
            }
            else if (bucket != ReviewBucket && await HasObjectsAsync(name, cancellationToken))
            {
                throw new IOException(
                    "It is not empty. Choose other names with --bucket-prefix, or other buckets with --only.");
            }
        });
        if (isVersioned)
        {
            byte[] enabled = [.. "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8];
            await RunOnceAsync(
                _versioned, () => _client.PutBucketSettingAsync(name, "versioning", enabled, cancellationToken));
        }

        Task RunOnceAsync(ConcurrentDictionary<string, Lazy<Task>> done, Func<Task> request) =>
            done.GetOrAdd(name, new Lazy<Task>(() => SendAsync(name, request, cancellationToken))).Value;
    }

    public async Task<string> WriteAsync(
        SalvageItem item, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        string bucket = item.Exists ? item.Bucket : ReviewBucket;
        string key = item.Key;
        if (!item.Exists)
        {
            // The name contains the version's ID, so an earlier run can have stored only the same content under it.
            key = Encoding.UTF8.GetByteCount(item.PlainPath) <= MaxKeyBytes ? item.PlainPath : item.SafePath;
        }

        await EnsureBucketAsync(bucket, isVersioned: item is { Exists: true, IsCurrent: false }, cancellationToken);
        await using IAsyncEnumerator<ReadOnlyMemory<byte>> blocks = content.GetAsyncEnumerator(cancellationToken);
        using SalvagedContent reader = new(item, blocks);
        Dictionary<string, string> headers = await reader.ReadHeadersAsync(key, cancellationToken);
        Transfer transfer = new(_client, prefix + bucket) { AcceptsOtherETags = true };
        using ParallelTransfer upload = new(transfer, BuffersPerUpload, static _ => { });
        await SendVersionAsync(
            prefix + bucket,
            () => upload.SendAsync(key, headers, item.SizeBytes, reader.FillAsync, cancellationToken),
            cancellationToken);
        return $"{prefix}{bucket}/{key}";
    }

    public async Task HideAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        await EnsureBucketAsync(bucket, isVersioned: true, cancellationToken);
        string name = prefix + bucket;
        await SendVersionAsync(name, () => _client.DeleteObjectAsync(name, key, cancellationToken), cancellationToken);
    }

    public void Flush()
    {
    }

    public void Dispose() => _client.Dispose();

    private async Task<bool> HasObjectsAsync(string bucket, CancellationToken cancellationToken) =>
        await new S3Location(_client, bucket, "") { PageSize = 1 }.ListAsync(cancellationToken)
            .AnyAsync(cancellationToken);

    private async Task SendVersionAsync(string bucket, Func<Task> request, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(bucket, request, cancellationToken);
        }
        catch (IOException failure) when (failure.InnerException is InvalidDataException or S3Exception
        {
            RejectsCredentials: false, Status: < HttpStatusCode.InternalServerError or HttpStatusCode.NotImplemented,
        })
        {
            throw new InvalidDataException($"The target refused it: {failure.InnerException.Message}", failure);
        }
    }

    private async Task SendAsync(string bucket, Func<Task> request, CancellationToken cancellationToken)
    {
        try
        {
            await request();
        }
        catch (Exception failure)
            when (RemoteCall.IsServerFailure(failure) && !cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"The bucket {bucket} at {options.Endpoint.Authority} cannot be written. "
                    + failure.GetBaseException().Message,
                failure);
        }
    }
}
