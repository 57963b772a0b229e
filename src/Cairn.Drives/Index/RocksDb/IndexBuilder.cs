using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Fills a new index without a log. Its rows may point into the packs of an old index.</summary>
/// <remarks>
/// Purpose: the packs may fill the drive, so the new index gets hard links instead of copies. It never appends to them.
/// Concurrency: one caller, whose thread waits for the device.
/// Failure: the methods throw DriveIoException. Nothing is durable before <see cref="Complete"/>.
/// </remarks>
internal sealed class IndexBuilder : IDisposable
{
    private const int BatchBytes = 1 << 20;

    private readonly string _folder;
    private readonly RocksDbHandle _handle;
    private readonly WriteBatchEncoder _encoder;
    private readonly List<IndexChange> _changes = [];
    private long _bytes;

    /// <param name="settings">The settings that create the index.</param>
    public IndexBuilder(RocksDbSettings settings)
    {
        _folder = settings.Path;
        _handle = RocksDbHandle.Open(settings, static _ => { });
        _encoder = new WriteBatchEncoder(_handle.FamilyIds());
    }

    public void Put(IndexFamily family, ReadOnlyMemory<byte> key, byte[] row) => Add(new IndexChange(family, key, row, false));

    public void Delete(IndexFamily family, ReadOnlyMemory<byte> key) => Add(new IndexChange(family, key, default, true));

    /// <returns>The row as it was put, or null.</returns>
    public byte[]? Find(IndexFamily family, ReadOnlySpan<byte> key)
    {
        Write();
        _handle.TryGet(family, key, BlockUse.Kept, out byte[]? row);
        return row;
    }

    public IEnumerable<(byte[] Key, byte[] Row)> List(IndexFamily family, byte[] lower, byte[] upper)
    {
        Write();
        using RocksDbCursor cursor = new(_handle, null, family, lower, upper);
        while (cursor.MoveNext())
        {
            yield return (cursor.Key.ToArray(), cursor.Value.ToArray());
        }
    }

    /// <summary>Links the packs that rows point to, and makes the index durable.</summary>
    /// <param name="oldFolder">The folder of the packs.</param>
    /// <param name="firstLog">A number above those of the old log's files, so that these are never replayed.</param>
    public void Complete(string oldFolder, long firstLog)
    {
        Dictionary<long, (long Length, long Live)> packs = [];
        foreach ((_, byte[] row) in List(IndexFamily.Shards, [], KeyOrder.End))
        {
            if (PackPlace.TryDecode(row, out PackPlace place))
            {
                (long length, long live) = packs.GetValueOrDefault(place.Pack);
                packs[place.Pack] = (Math.Max(length, place.Offset + place.Length), live + place.Length);
            }
        }

        NumberedFiles files = new(_folder, PackStore.Prefix);
        foreach (string name in packs.Keys.Select(files.NameOf))
        {
            HardLink.CreateOrCopy(Path.Combine(oldFolder, name), Path.Combine(_folder, name));
        }

        if (packs.Count > 0)
        {
            // An index appends only to its last pack.
            long last = packs.Keys.Max() + 1;
            files.Create(last).Dispose();
            packs[last] = default;
        }

        foreach ((long number, (long length, long live)) in packs)
        {
            byte[] key = PackRow.Key(number);
            Put(IndexFamily.Shards, key, PackRow.Encode(key, length, live));
        }

        Put(IndexFamily.System, LogCheckpoint.Key, new LogCheckpoint(LogCheckpoint.NewOpening(), firstLog, NeedsFile: false).Encode());
        Write();
        _handle.Flush();
    }

    public void Dispose() => _handle.Close();

    private void Add(IndexChange change)
    {
        _changes.Add(change);
        _bytes += change.Key.Length + change.Value.Length;
        if (_bytes >= BatchBytes)
        {
            Write();
        }
    }

    private void Write()
    {
        if (_changes.Count > 0)
        {
            _handle.Write(_encoder.Encode(_changes).Span);
            _changes.Clear();
            _bytes = 0;
        }
    }
}
