using System.Runtime.CompilerServices;
using Cairn.Primitives.Codecs;

namespace Cairn.Backup.Format;

/// <summary>Reads layers as one sorted set of histories, once and forwards.</summary>
/// <remarks>Invariant: memory holds the index and one page of each layer. Concurrency: one caller.</remarks>
public sealed class Catalogue(BucketArchive archive, IEnumerable<CatalogueLayer> layers)
{
    private readonly Cursor[] _cursors = [.. layers.Select(layer => new Cursor(archive, layer))];

    /// <summary>Merges the newest layers so that each has more than twice the keys of the next: few layers, and little rewriting.</summary>
    public static async Task<CatalogueLayer[]> CompactAsync(
        BucketArchive archive, CatalogueLayer[] layers, long run, CancellationToken cancellationToken)
    {
        int first = layers.Length - 1;
        while (first > 0 && layers[first - 1].KeyCount <= 2 * layers[first..].Sum(layer => layer.KeyCount))
        {
            first--;
        }

        if (first == layers.Length - 1)
        {
            return layers;
        }

        LayerWriter merged = new(archive, run);
        await foreach (KeyHistory history in new Catalogue(archive, layers[first..]).ReadAsync("", cancellationToken))
        {
            await merged.AddAsync(history, cancellationToken);
        }

        return [.. layers[..first], .. await merged.FinishAsync(cancellationToken)];
    }

    /// <summary>Lists the blocks that hold the layers themselves: each index and its pages.</summary>
    public static async Task<List<BlockAddress>> ListBlocksAsync(
        BucketArchive archive, CatalogueLayer[] layers, CancellationToken cancellationToken)
    {
        List<BlockAddress> blocks = [];
        foreach (CatalogueLayer layer in layers)
        {
            PageAddress[] pages = await archive.ReadRecordAsync(layer.Index, BackupJson.Default.PageAddressArray, cancellationToken);
            blocks.AddRange([layer.Index, .. pages.Select(page => page.Block)]);
        }

        return blocks;
    }

    public IAsyncEnumerable<KeyHistory> ReadAsync(string prefix, CancellationToken cancellationToken) =>
        ReadFromAsync(prefix, cancellationToken).TakeWhile(history => history.Key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Reads the histories of a key and of all later keys.</summary>
    public async IAsyncEnumerable<KeyHistory> ReadFromAsync(string first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string next = first;
        while (await SeekAsync(next, cancellationToken) is { } history)
        {
            yield return history;
            next = history.Key + "\0";
        }
    }

    /// <summary>The history of a key, which must not be below a key that was asked for earlier.</summary>
    public async ValueTask<KeyHistory?> FindAsync(string key, CancellationToken cancellationToken) =>
        await SeekAsync(key, cancellationToken) is { } history && history.Key == key ? history : null;

    private async ValueTask<KeyHistory?> SeekAsync(string key, CancellationToken cancellationToken)
    {
        KeyHistory? first = null;
        foreach (Cursor cursor in _cursors)
        {
            if (await cursor.SeekAsync(key, cancellationToken) is { } found
                && (first is null || Utf8Order.Compare(found.Key, first.Key) <= 0))
            {
                first = found;
            }
        }

        return first;
    }

    private sealed class Cursor(BucketArchive archive, CatalogueLayer layer)
    {
        private PageAddress[]? _index;
        private KeyHistory[]? _page;
        private int _pageIndex;
        private int _rowIndex;

        public async ValueTask<KeyHistory?> SeekAsync(string key, CancellationToken cancellationToken)
        {
            _index ??= await archive.ReadRecordAsync(layer.Index, BackupJson.Default.PageAddressArray, cancellationToken);
            while (_pageIndex < _index.Length && Utf8Order.Compare(_index[_pageIndex].LastKey, key) < 0)
            {
                (_page, _pageIndex, _rowIndex) = (null, _pageIndex + 1, 0);
            }

            if (_pageIndex == _index.Length)
            {
                return null;
            }

            _page ??= await archive.ReadRecordAsync(_index[_pageIndex].Block, BackupJson.Default.KeyHistoryArray, cancellationToken);
            while (Utf8Order.Compare(_page[_rowIndex].Key, key) < 0)
            {
                _rowIndex++;
            }

            return _page[_rowIndex];
        }
    }
}
