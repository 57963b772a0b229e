using System.Buffers.Binary;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Retention;
using Cairn.Primitives.Ids;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Mounting;

/// <summary>Carries the readable inline shards of a damaged index over to the index that replaces it.</summary>
/// <remarks>
/// Steps: (1) copy the shards of the tables and the log into packs in a separate folder; (2) move the index's own packs
/// there; (3) write each pack into the new index and delete it, so that the packs do not need their space twice.
/// Invariants: the last entry of a key wins, and one without a valid row cancels the earlier ones. A pack's dead values
/// must not return, because they may belong to a position that the drive has given up.
/// Failure: the new index gets its identity only after (3). After a crash, it therefore counts as damaged too, and the
/// steps are repeated. Methods throw DriveIoException.
/// </remarks>
/// <param name="root">The drive's folder.</param>
internal sealed class InlineShardRescue(string root)
{
    private const string Packs = "pack-";
    private const int PackBytes = 16 << 20;
    private const int BatchBytes = 1 << 20;
    private const int BlockBytes = 64 << 10;
    private const int HeaderBytes = PackEntry.FixedSize + DataId.Size;

    // This exceeds the number of packs of any drive.
    private const long NumbersPerAttempt = 1L << 32;

    private readonly string _index = Path.Combine(root, DriveFolders.Index);
    private readonly string _folder = Path.Combine(root, DriveFolders.Retained);
    private long _firstNumber;

    /// <summary>Step 1. It changes nothing in the damaged index, and waits for the device.</summary>
    /// <param name="settings">The settings that open the damaged index for reading.</param>
    public void CopyRows(RocksDbSettings settings)
    {
        Directory.CreateDirectory(_folder);
        LinuxCalls.SyncDirectory(root);

        // The packs that an interrupted attempt left are newer than whatever the index holds.
        _firstNumber = new NumberedFiles(_folder, Packs).List().FirstOrDefault(long.MaxValue) - NumbersPerAttempt;

        // The lower numbers are kept for the index's packs.
        long first = _firstNumber + ListFiles(_index, Packs).Length;
        long next = first;
        string unfinished = Path.Combine(_folder, "unfinished");
        using MemoryStream pack = new();
        try
        {
            ReadTables(settings with { LogDirectory = _folder }, Add);
            ReadLog(settings.WalDirectory ?? _index, Add);
            Flush();
            LinuxCalls.SyncDirectory(_folder);
        }
        catch
        {
            // The originals still exist, and the copies may have filled the drive.
            File.Delete(unfinished);
            for (long number = first; number < next; number++)
            {
                File.Delete(PathOf(number));
            }

            throw;
        }

        void Add(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> row)
        {
            byte[]? retained = row.IsEmpty ? [] : RetainedShards.ToRetainedRow(key.Span, row);
            if (retained is not null && key.Length == DataId.Size)
            {
                pack.Write(PackEntry.EncodeHeader(key.Span, retained.Length));
                pack.Write(retained);
            }

            if (pack.Length >= PackBytes)
            {
                Flush();
            }
        }

        void Flush()
        {
            using FileStream file = File.Create(unfinished);
            pack.WriteTo(file);
            file.Flush(flushToDisk: true);
            File.Move(unfinished, PathOf(next++));
            pack.SetLength(0);
        }
    }

    /// <summary>Step 2. The damaged index must never be opened again. It waits for the device.</summary>
    public void MovePacks()
    {
        string[] packs = ListFiles(_index, Packs);
        for (int i = packs.Length - 1; i >= 0; i--)
        {
            File.Move(packs[i], PathOf(_firstNumber + i));
        }

        LinuxCalls.SyncDirectory(_folder);
    }

    /// <summary>Step 3.</summary>
    public async ValueTask ImportAsync(IDriveIndex index, DriveThreads threads)
    {
        foreach (string path in await threads.RunAsync(() => OsFault.Guard(() => ListFiles(_folder, Packs))))
        {
            foreach (IndexBatch batch in ToBatches(await threads.RunAsync(() => OsFault.Guard(() => ReadFile(path)))))
            {
                await index.WriteAsync(batch);
            }

            await threads.RunAsync(() => OsFault.Guard(() => File.Delete(path)));
        }

        await threads.RunAsync(() => OsFault.Guard(() =>
        {
            OwnEntries.Delete(_folder);
            LinuxCalls.SyncDirectory(root);
        }));
    }

    private static IEnumerable<(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Row)> ReadPack(ReadOnlyMemory<byte> pack)
    {
        while (pack.Length >= HeaderBytes)
        {
            if (!PackEntry.TryDecodeHeader(pack.Span[..HeaderBytes], out _, out int length)
                || length > pack.Length - HeaderBytes)
            {
                pack = pack[1..];
                continue;
            }

            yield return (pack[PackEntry.FixedSize..HeaderBytes], pack.Slice(HeaderBytes, length));
            pack = pack[(HeaderBytes + length)..];
        }
    }

    private static IEnumerable<IndexBatch> ToBatches(ReadOnlyMemory<byte> pack)
    {
        IndexBatch batch = new();
        long bytes = 0;
        foreach ((ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> row) in ReadPack(pack))
        {
            if (RetainedShards.ToRetainedRow(key.Span, row) is { } retained)
            {
                batch.Put(IndexFamily.Shards, key, retained);
            }
            else
            {
                batch.Delete(IndexFamily.Shards, key);
            }

            bytes += HeaderBytes + row.Length;
            if (bytes >= BatchBytes)
            {
                yield return batch;
                batch = new IndexBatch();
                bytes = 0;
            }
        }

        if (!batch.IsEmpty)
        {
            yield return batch;
        }
    }

    private static void ReadTables(RocksDbSettings settings, Action<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> add)
    {
        RocksDbHandle? handle = null;
        try
        {
            handle = RocksDbHandle.Open(settings, static _ => { });
            foreach (string path in ListFiles(settings.Path, Packs))
            {
                foreach ((ReadOnlyMemory<byte> key, _) in ReadPack(ReadFile(path)).Where(entry => IsDead(handle, entry.Key)))
                {
                    add(key, default);
                }
            }

            // Keys begin with a clock. After a damaged block, the scan skips ahead in steps that double.
            ulong clock = 0;
            for (ulong skip = 0; clock <= ulong.MaxValue - skip && skip < ulong.MaxValue; skip = (2 * skip) + 1)
            {
                byte[] lower = new byte[sizeof(ulong)];
                BinaryPrimitives.WriteUInt64BigEndian(lower, clock + skip);
                try
                {
                    using RocksDbCursor cursor = new(handle, null, IndexFamily.Shards, lower, KeyRange.End);
                    while (cursor.MoveNext())
                    {
                        if (cursor.Key.Length == DataId.Size)
                        {
                            clock = BinaryPrimitives.ReadUInt64BigEndian(cursor.Key);
                            skip = 0;
                            add(cursor.Key.ToArray(), cursor.Value.ToArray());
                        }
                    }

                    return;
                }
                catch (DriveIoException e) when (IsDamage(e))
                {
                    // The shards of this block are lost.
                }
            }
        }
        catch (DriveIoException e) when (IsDamage(e))
        {
            // The tables cannot be opened, but the log and the packs can be read without them.
        }
        finally
        {
            handle?.Close();
        }
    }

    private static bool IsDead(RocksDbHandle handle, ReadOnlyMemory<byte> key)
    {
        try
        {
            return handle.FindShard(key) is null;
        }
        catch (DriveIoException e) when (IsDamage(e))
        {
            return false;
        }
    }

    private static bool IsDamage(DriveIoException failure) =>
        failure.IsOfIndex || failure.Fault is DriveFault.Corrupt or DriveFault.NotFound or DriveFault.Io;

    // Shards never change, so every intact record is useful, even one that follows a damaged record.
    private static void ReadLog(string folder, Action<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> add)
    {
        foreach (string path in ListFiles(folder, IndexLog.FilePrefix))
        {
            ReadOnlyMemory<byte> rest = ReadFile(path);
            while (rest.Span.IndexOf(LogRecord.Magic) is var start and >= 0)
            {
                rest = rest[start..];
                if (!LogRecord.TryReadHeader(rest.Span, out LogRecord record)
                    || record.PayloadLength > rest.Length - LogRecord.HeaderSize)
                {
                    rest = rest[1..];
                    continue;
                }

                ReadOnlyMemory<byte> payload = rest.Slice(LogRecord.HeaderSize, record.PayloadLength);
                foreach (IndexChange change in record.IsIntact(payload.Span) ? LogRecord.Decode(payload) : [])
                {
                    if (change.Family == IndexFamily.Shards)
                    {
                        add(change.Key, change.Value);
                    }
                }

                rest = rest[(LogRecord.HeaderSize + payload.Length)..];
            }
        }
    }

    private static byte[] ReadFile(string path)
    {
        using SafeFileHandle file = File.OpenHandle(path);
        byte[] bytes = new byte[RandomAccess.GetLength(file)];
        for (int offset = 0; offset < bytes.Length; offset += BlockBytes)
        {
            try
            {
                int length = Math.Min(BlockBytes, bytes.Length - offset);
                OsFault.Guard(() => FileReading.Fill(file, offset, bytes.AsSpan(offset, length)));
            }
            catch (DriveIoException e) when (e.Fault == DriveFault.Io)
            {
                // A bad sector leaves zeros, which fail the checksums of the affected rows.
            }
        }

        return bytes;
    }

    private static string[] ListFiles(string folder, string prefix) =>
        PathStatus.IsFolder(folder) ? [.. Directory.GetFiles(folder, prefix + "*").Order(StringComparer.Ordinal)] : [];

    private string PathOf(long number) => Path.Combine(_folder, $"{Packs}{number:x16}");
}
