using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// The store as a transaction sees it. No statement can bypass the drafts and write to it by mistake.
/// </summary>
internal sealed class ReadOnlyStore(ITableStore store) : ITableStore
{
    public string Bucket => store.Bucket;

    public Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken) =>
        store.ReadAsync(key, cancellationToken);

    public Task<bool> CopyToAsync(
        string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        store.CopyToAsync(key, offset, length, destination, cancellationToken);

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, cancellationToken);

    public Task<string?> PutAsync(
        string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken) =>
        throw new NotAtomicException();

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        throw new NotAtomicException();

    public Task DeleteAsync(string key, CancellationToken cancellationToken) => throw new NotAtomicException();
}
