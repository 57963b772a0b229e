using System.Buffers.Binary;
using Cairn.Primitives.Scheduling;

namespace Cairn.Tables.Storage;

/// <summary>What is built from several calls of the store.</summary>
internal static class StoreCalls
{
    private const int CallsAtOnce = 16;
    private const int PutTries = 4;

    // Deletes that come together share the syncs of the drives, and hold no content.
    private const int DeletesAtOnce = 64;

    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(8), TimeSpan.FromMilliseconds(1024));

    public static async Task<List<ListedObject>> ListAllAsync(this ITableStore store, string prefix, CancellationToken cancellationToken)
    {
        List<ListedObject> all = [];
        await store.ForEachAsync(prefix, all.Add, cancellationToken);
        return all;
    }

    public static async Task ForEachAsync(
        this ITableStore store, string prefix, Action<ListedObject> take, CancellationToken cancellationToken)
    {
        for (string? after = ""; after is not null;)
        {
            StorePage page = await store.ListAsync(prefix, after, cancellationToken);
            foreach (ListedObject item in page.Objects)
            {
                take(item);
            }

            after = page.HasMore && page.Objects.Count > 0 ? page.Objects[^1].Key : null;
        }
    }

    public static Task DeleteAllAsync(this ITableStore store, IEnumerable<string> keys, CancellationToken cancellationToken) =>
        MapAsync(keys, async key =>
        {
            await store.DeleteAsync(key, cancellationToken);
            return key;
        }, DeletesAtOnce);

    /// <summary>Makes a call for each item, a bounded number at once, and keeps their order.</summary>
    public static async Task<List<TResult>> MapAsync<TItem, TResult>(
        IEnumerable<TItem> items, Func<TItem, Task<TResult>> call, int atOnce = CallsAtOnce)
    {
        List<TResult> results = [];
        foreach (TItem[] chunk in items.Chunk(atOnce))
        {
            results.AddRange(await Task.WhenAll(chunk.Select(call)));
        }

        return results;
    }

    /// <summary>Repeats a put whose outcome is unknown. Null can therefore also mean that an earlier try has succeeded.</summary>
    public static async Task<string?> PutPatientlyAsync(
        this TableEnvironment parts, string key, byte[] content, PutCondition condition, CancellationToken cancellationToken)
    {
        if (parts.Home is { } home)
        {
            await home.NotePutAsync(key, cancellationToken);
        }

        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await parts.Store.PutAsync(key, content, condition, cancellationToken);
            }
            catch (TableException failure) when (failure.Error == TableError.Unavailable && attempt < PutTries)
            {
                await parts.BackOffAsync(attempt + 3, cancellationToken);
            }
        }
    }

    /// <summary>Waits for a random time that doubles with each attempt, up to a second, so that rivals fall out of step.</summary>
    public static Task BackOffAsync(this TableEnvironment parts, int attempt, CancellationToken cancellationToken)
    {
        ulong maxMs = (ulong)Retries.After(attempt + 1).TotalMilliseconds;
        long delayMs = 1 + (long)(parts.Entropy.NextUInt64() % maxMs);
        return Task.Delay(TimeSpan.FromMilliseconds(delayMs), parts.Time, cancellationToken);
    }

    /// <summary>A UUID of version 7, which sorts by time.</summary>
    public static string NewId(this TableEnvironment parts)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteInt64BigEndian(bytes, parts.Time.GetUtcNow().ToUnixTimeMilliseconds() << 16);
        parts.Entropy.Fill(bytes[6..]);
        bytes[6] = (byte)(0x70 | (bytes[6] & 0x0F));
        bytes[8] = (byte)(0x80 | (bytes[8] & 0x3F));
        return new Guid(bytes, bigEndian: true).ToString();
    }
}
