using Cairn.Tables;
using Cairn.Tables.Storage;

namespace Cairn.SimulationTests;

/// <summary>
/// A store as one node sees it, with a fault after a given number of writes. A negative number means never.
/// </summary>
internal sealed class FaultyTableStore(ITableStore store, StoreFault fault, int writes) : ITableStore
{
    private int _count;

    public string Bucket => store.Bucket;

    public bool HasFailed { get; private set; }

    public Func<Task> BeforeWrite { get; init; } = static () => Task.CompletedTask;

    /// <summary>Is called with the key before each read or put of a whole object.</summary>
    public Func<string, Task> BeforeKey { get; set; } = static _ => Task.CompletedTask;

    public async Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        await BeforeKey(key);
        return await store.ReadAsync(key, cancellationToken);
    }

    public Task<bool> CopyToAsync(
        string key, long offset, long length, Stream destination, CancellationToken cancellationToken) =>
        store.CopyToAsync(key, offset, length, destination, cancellationToken);

    public Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, cancellationToken);

    public async Task<string?> PutAsync(
        string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        await BeforeKey(key);
        string? etag = null;
        await WriteAsync(async () => etag = await store.PutAsync(key, content, condition, cancellationToken));
        return etag;
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        WriteAsync(() => store.UploadAsync(key, content, cancellationToken));

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        WriteAsync(() => store.DeleteAsync(key, cancellationToken));

    private async Task WriteAsync(Func<Task> write)
    {
        await BeforeWrite();
        bool isVictim = _count++ == writes;
        bool isDead = HasFailed && fault is StoreFault.CrashBefore or StoreFault.CrashAfter;
        HasFailed |= isVictim;
        if (!isDead && (!isVictim || fault is StoreFault.CrashAfter or StoreFault.LostResponse))
        {
            await write();
        }

        if (isDead || isVictim)
        {
            throw new TableException(TableError.Unavailable, "The store does not respond.");
        }
    }
}
