using Cairn.Tables.Storage;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Runs a step of a test before each put. The step receives the key, and may fail or take time.</summary>
internal sealed class InterceptedBucket(ITableStore store, Func<string, Task> beforePut) : ITableStore
{
    public string Bucket => store.Bucket;

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken) =>
        store.ReadAsync(key, cancellationToken);

    public Task<bool> CopyToAsync(
        string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        store.CopyToAsync(key, offset, length, destination, cancellationToken);

    public async Task<string?> PutAsync(
        string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        await beforePut(key);
        return await store.PutAsync(key, content, condition, cancellationToken);
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        store.UploadAsync(key, content, cancellationToken);

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, cancellationToken);

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, cancellationToken);
}
