namespace Cairn.Backup.Format;

/// <summary>Writes histories, which come in the order of their keys, as a layer of the catalogue.</summary>
/// <remarks>Invariant: a layer has packs of its own, so they are free as a whole once it is merged.</remarks>
internal sealed class LayerWriter(BucketArchive archive, long run)
{
    /// <summary>Versions and blocks in a page: about 100 KiB of JSON, which a look-up of one key has to read.</summary>
    private const int PageWeight = 600;

    private readonly PackWriter _packs = new(archive, run) { WritesCopies = true };
    private readonly List<PageAddress> _index = [];
    private readonly List<KeyHistory> _page = [];
    private int _weight;
    private long _keyCount;

    public async Task AddAsync(KeyHistory history, CancellationToken cancellationToken)
    {
        _page.Add(history);
        _keyCount++;
        _weight += 1 + history.Versions.Sum(version => 1 + version.Blocks.Length);
        if (_weight >= PageWeight)
        {
            await WritePageAsync(cancellationToken);
        }
    }

    /// <summary>Finishes the layer and reads all of it back.</summary>
    /// <returns>The layer, or none if it would be empty.</returns>
    public async Task<CatalogueLayer[]> FinishAsync(CancellationToken cancellationToken)
    {
        if (_keyCount == 0)
        {
            return [];
        }

        await WritePageAsync(cancellationToken);
        BlockAddress index = await _packs.AddAsync(BackupJson.Encode([.. _index], BackupJson.Default.PageAddressArray), cancellationToken);
        await _packs.FinishAsync(cancellationToken);
        return [new CatalogueLayer(index, _keyCount)];
    }

    private async Task WritePageAsync(CancellationToken cancellationToken)
    {
        if (_page.Count > 0)
        {
            byte[] page = BackupJson.Encode([.. _page], BackupJson.Default.KeyHistoryArray);
            _index.Add(new(_page[^1].Key, await _packs.AddAsync(page, cancellationToken)));
            _page.Clear();
            _weight = 0;
        }
    }
}
