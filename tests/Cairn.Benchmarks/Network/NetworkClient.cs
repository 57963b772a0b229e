using System.Security.Cryptography;
using Cairn.Benchmarks.Http;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Network;

/// <summary>Sends the requests of the network rows to one node, over connections of its own.</summary>
/// <remarks>Payloads are not signed, because the time for their hashes would count as round trips.</remarks>
internal sealed class NetworkClient(ServerProcess node) : IDisposable
{
    private const string Bucket = LoadGenerator.Bucket;

    private static readonly byte[] Content = RandomNumberGenerator.GetBytes(64 << 20);
    private static readonly ParallelOptions Concurrency = new() { MaxDegreeOfParallelism = 8 };

    private readonly S3Client _client = new(node.ClientOptions);

    public async Task PutAsync(string key, int bytes)
    {
        using MemoryStream content = new(Content, 0, bytes);
        await _client.PutObjectAsync(Bucket, key, content, bytes, default);
    }

    public async Task GetAsync(string key, (long First, long Last)? range = null)
    {
        using S3Object found = await _client.GetObjectAsync(Bucket, key, range, default);
        await found.Content.CopyToAsync(Stream.Null);
    }

    /// <summary>Writes a full page of tiny objects.</summary>
    public Task PutPageAsync(string prefix) =>
        Parallel.ForEachAsync(ListKeys(prefix), Concurrency, async (key, _) => await PutAsync(key, 256));

    public async Task ListPageAsync(string prefix)
    {
        S3ObjectPage page = await _client.ListObjectsAsync(Bucket, new S3ListQuery { Prefix = $"{prefix}/" }, default);
        if (page.Objects.Count != S3Client.MaxKeysPerDelete)
        {
            throw new InvalidOperationException($"The listing has only {page.Objects.Count} keys.");
        }
    }

    public async Task DeletePageAsync(string prefix)
    {
        if (await _client.DeleteObjectsAsync(Bucket, ListKeys(prefix), default) is [var failure, ..])
        {
            throw new InvalidOperationException($"{failure.Key} was not deleted: {failure.Value}");
        }
    }

    /// <summary>Uploads parts, and leaves the upload open.</summary>
    public async Task<(S3Upload Upload, string[] Tags)> UploadAsync(string key, int parts, int partBytes)
    {
        S3Upload upload = await _client.CreateUploadAsync(Bucket, key, default);
        string[] tags = new string[parts];
        await Parallel.ForAsync(0, parts, Concurrency, async (part, token) =>
            tags[part] = await _client.UploadPartAsync(upload, part + 1, Content.AsMemory(0, partBytes), token));
        return (upload, tags);
    }

    public Task CompleteAsync(S3Upload upload, string[] tags) => _client.CompleteUploadAsync(upload, tags, default);

    public Task AbortAsync(S3Upload upload) => _client.AbortUploadAsync(upload, default);

    public void Dispose() => _client.Dispose();

    private static string[] ListKeys(string prefix) =>
        [.. Enumerable.Range(0, S3Client.MaxKeysPerDelete).Select(number => $"{prefix}/{number}")];
}
