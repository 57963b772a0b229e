using Cairn.Tables.Storage;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Runs a step of a test before each put. The step receives the key, and may fail or take time.</summary>
internal sealed class InterceptedBucket(ITableStore store, Func<string, Task> beforePut) : ITableStore
{
    public string Bucket => store.Bucket;

    /// <summary>Receives the prefix after each listing.</summary>
    public Action<string> OnListed { get; init; } = static _ => { };

    /// <summary>Receives the key and the content of each put, before its step.</summary>
    public Action<string, ReadOnlyMemory<byte>> OnPut { get; init; } = static (_, _) => { };

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken) =>
        store.ReadAsync(key, cancellationToken);

    public Task<bool> CopyToAsync(
        string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        store.CopyToAsync(key, offset, length, destination, cancellationToken);

    public async Task<string?> PutAsync(
        string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        OnPut(key, content);
        await beforePut(key);
        return await store.PutAsync(key, content, condition, cancellationToken);
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        store.UploadAsync(key, content, cancellationToken);

    public async Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        StorePage page = await store.ListAsync(prefix, after, cancellationToken);
        OnListed(prefix);
        return page;
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, cancellationToken);
}
