using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Files;

/// <summary>The local files of one statement. Its worker can read only these on demand.</summary>
/// <remarks>Concurrency: one caller, except that any number of reads may be served while that caller waits for the worker.</remarks>
internal sealed class FileLease(FileCache cache) : IDisposable
{
    private readonly Dictionary<(string Path, long SnapshotId), TableFile> _files = [];
    private readonly Dictionary<string, CachedObject> _objects = [];
    private readonly Dictionary<string, TableFile> _prepared = [];
    private readonly Dictionary<TableFile, string> _pinned = [];
    private Lazy<ReadAhead> _readAhead = new(static () => new ReadAhead([]));
    private long _fetchedBytes;

    public bool HasTableFiles => _prepared.Count > 0;

    /// <summary>The total size of the footers of the prepared files.</summary>
    public long FooterBytes => _prepared.Values.Sum(file => (long)file.Footer.SizeBytes);

    public TableFile Take(DataFile file) =>
        _files.GetValueOrDefault((file.Path, file.SnapshotId)) ?? (_files[(file.Path, file.SnapshotId)] = cache.Use(file));

    public CachedObject Take(SourceObject source) =>
        _objects.GetValueOrDefault(source.Identity) ?? (_objects[source.Identity] = cache.Use(source));

    /// <summary>Returns the path under which the worker reads a file.</summary>
    public string PathOf(CachedFile file) => file is TableFile own && _pinned.TryGetValue(own, out string? whole) ? whole : file.Path;

    /// <summary>Call this before fetching bytes of a file.</summary>
    public void MakeRoom(TableFile file, long addedBytes) =>
        cache.MakeRoom(file, addedBytes, Interlocked.Add(ref _fetchedBytes, addedBytes));

    /// <summary>Fetches the footers of the data files and delete files, after which a worker can open them.</summary>
    public async Task PrepareAsync(IReadOnlyList<TableScan> scans, CancellationToken cancellationToken)
    {
        ScanFile[] rows = [.. scans.SelectMany(scan => scan.Files)];
        TableFile[] data = Array.ConvertAll(rows, each => Take(each.File));
        TableFile[] all = [.. data.Concat(rows.SelectMany(each => each.Deletes).Select(Take)).Distinct()];
        await FileCache.ForEachAsync(all.Where(file => !file.IsPrepared), (file, stop) => file.PrepareAsync(stop), cancellationToken);
        Array.ForEach(all, file => _prepared[Path.GetFileName(file.Path)] = file);
        _readAhead = new(() => new ReadAhead(data));
    }

    /// <summary>Fetches all of the prepared files and keeps them, for a worker that cannot read on demand.</summary>
    public async Task FetchWholeAsync(CancellationToken cancellationToken)
    {
        cache.CheckFits(_prepared.Values.Sum(file => file.SizeBytes));
        TableFile[] added = [.. _prepared.Values.Where(file => _pinned.TryAdd(file, ""))];
        cache.Pin(added, isPinned: true);
        await FileCache.ForEachAsync(_pinned.Keys, (file, stop) => file.FetchAsync([new(0, file.SizeBytes)], stop), cancellationToken);
        foreach (TableFile file in _prepared.Values)
        {
            _pinned[file] = (await file.FetchAsync([new(0, file.SizeBytes)], cancellationToken)).Path;
        }
    }

    /// <inheritdoc cref="ISqlEngine.ReadCachedAsync"/>
    public async Task<byte[]> ReadAsync(
        ListedObject stored, IReadOnlyList<ByteRange> ranges, long blockBytes, CancellationToken cancellationToken)
    {
        TableFile file = _files.GetValueOrDefault((stored.Key, 0)) ?? (_files[(stored.Key, 0)] = cache.Use(stored));
        ByteRange[] wanted = [.. ranges];
        if (file.Find(ranges) is null)
        {
            wanted = [.. ranges.Select(ToBlocks).Distinct()];
            MakeRoom(file, Math.Min(wanted.Sum(range => range.Length), stored.SizeBytes - file.LocalBytes));
        }

        using SafeFileHandle local = await file.OpenAsync(wanted, cancellationToken);
        byte[] content = new byte[ranges.Sum(range => range.Length)];
        int filled = 0;
        foreach (ByteRange range in ranges)
        {
            filled += RandomAccess.Read(local, content.AsSpan(filled, (int)range.Length), range.Offset);
        }

        return filled == content.Length ? content : throw new IOException("A cached file is too short.");

        ByteRange ToBlocks(ByteRange range)
        {
            long start = range.Offset / blockBytes * blockBytes;
            return new(start, Math.Min(stored.SizeBytes, (range.End + blockBytes - 1) / blockBytes * blockBytes) - start);
        }
    }

    public async Task<ReadResponse> ServeAsync(ReadRequest read, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_prepared.TryGetValue(read.Name, out TableFile? file) || read.Offset < 0 || read.Offset >= file.SizeBytes)
        {
            return new ReadResponse(read.Number, null, null);
        }

        ByteRange range = new(read.Offset, Math.Clamp(read.Length, 1, file.SizeBytes - read.Offset));
        cache.Touch(file);
        LocalCopy? copy = file.Find([range]);
        if (copy is null)
        {
            await FileCache.ForEachAsync(
                _readAhead.Value.Plan(file, range),
                async (ranges, stop) =>
                {
                    MakeRoom(ranges.Key, ranges.Sum(one => one.Length));
                    await ranges.Key.FetchAsync([.. ranges], stop);
                },
                cancellationToken);
            copy = await file.FetchAsync([range], cancellationToken);
        }

        return new ReadResponse(read.Number, copy.Path, copy.Ranges.FindAround(read.Offset));
    }

    public void Dispose()
    {
        cache.Pin(_pinned.Keys, isPinned: false);
        cache.Release([.. _files.Values, .. _objects.Values]);
        _pinned.Clear();
        _prepared.Clear();
        _files.Clear();
        _objects.Clear();
    }
}
