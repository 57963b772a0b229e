using Cairn.Tables.Engine;

namespace Cairn.Tables.Keys;

/// <summary>Merges sequences of entries that are each sorted by their hashes.</summary>
internal static class SortedEntries
{
    public static async Task MergeAsync(
        IEnumerable<IAsyncEnumerable<KeyEntry[]>> sources, Action<KeyEntry> take, CancellationToken cancellationToken)
    {
        IAsyncEnumerator<KeyEntry[]>[] readers = [.. sources.Select(source => source.GetAsyncEnumerator(cancellationToken))];
        PriorityQueue<(IAsyncEnumerator<KeyEntry[]> Reader, int Index), KeyHash> next = new();
        try
        {
            foreach (IAsyncEnumerator<KeyEntry[]> reader in readers)
            {
                await AdvanceAsync(reader);
            }

            while (next.TryDequeue(out (IAsyncEnumerator<KeyEntry[]> Reader, int Index) least, out _))
            {
                KeyEntry[] entries = least.Reader.Current;
                take(entries[least.Index]);
                if (least.Index + 1 < entries.Length)
                {
                    next.Enqueue((least.Reader, least.Index + 1), entries[least.Index + 1].Hash);
                }
                else
                {
                    await AdvanceAsync(least.Reader);
                }
            }
        }
        finally
        {
            foreach (IAsyncEnumerator<KeyEntry[]> reader in readers)
            {
                await reader.DisposeAsync();
            }
        }

        async Task AdvanceAsync(IAsyncEnumerator<KeyEntry[]> reader)
        {
            while (await reader.MoveNextAsync())
            {
                if (reader.Current is [var first, ..])
                {
                    next.Enqueue((reader, 0), first.Hash);
                    return;
                }
            }
        }
    }
}
