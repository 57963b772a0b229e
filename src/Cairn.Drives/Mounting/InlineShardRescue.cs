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

namespace Cairn.Drives.Mounting;

/// <summary>Carries the readable inline shards of a damaged index over to the index that replaces it.</summary>
/// <remarks>
/// Steps: (1) copy the shards of the tables and the log into packs in a separate folder; (2) move the index's own packs
/// there; (3) write each pack into the new index and delete it, so that the packs do not need their space twice.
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

    private readonly string _index = Path.Combine(root, DriveFolders.Index);
    private readonly string _folder = Path.Combine(root, DriveFolders.Retained);
    private long _firstNumber;

    /// <summary>Step 1. It changes nothing in the damaged index, and waits for the device.</summary>
    /// <param name="settings">The settings that open the damaged index for reading.</param>
    public void CopyRows(RocksDbSettings settings)
    {
        Directory.CreateDirectory(_folder);
        LinuxCalls.SyncDirectory(root);
        _firstNumber = new NumberedFiles(_folder, Packs).List().LastOrDefault() + 1;

        // The lower numbers are kept for the index's packs, because the later of two rows with one key must win.
        long first = _firstNumber + ListFiles(_index, Packs).Length;
        long next = first;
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
            for (long number = first; number < next; number++)
            {
                File.Delete(PathOf(number));
            }

            throw;
        }

        void Add(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> row)
        {
            if (RetainedShards.ToRetainedRow(key.Span, row) is { } retained)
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
            using FileStream file = File.Create(PathOf(next++));
            pack.WriteTo(file);
            file.Flush(flushToDisk: true);
            pack.SetLength(0);
        }
    }

    /// <summary>Step 2. The damaged index must never be opened again. It waits for the device.</summary>
    public void MovePacks()
    {
        long number = _firstNumber;
        foreach (string pack in ListFiles(_index, Packs))
        {
            File.Move(pack, PathOf(number++));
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
            Directory.Delete(_folder, recursive: true);
            LinuxCalls.SyncDirectory(root);
        }));
    }

    private static IEnumerable<IndexBatch> ToBatches(ReadOnlyMemory<byte> pack)
    {
        IndexBatch batch = new();
        long bytes = 0;
        while (pack.Length > HeaderBytes)
        {
            ReadOnlyMemory<byte> key = pack[PackEntry.FixedSize..HeaderBytes];
            if (!PackEntry.TryDecodeHeader(pack.Span[..HeaderBytes], out _, out int length)
                || length > pack.Length - HeaderBytes)
            {
                pack = pack[1..];
                continue;
            }

            if (RetainedShards.ToRetainedRow(key.Span, pack.Slice(HeaderBytes, length)) is { } row)
            {
                batch.Put(IndexFamily.Shards, key, row);
                bytes += row.Length;
            }

            pack = pack[(HeaderBytes + length)..];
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
                    if (change is { Family: IndexFamily.Shards, IsDelete: false })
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
        using Microsoft.Win32.SafeHandles.SafeFileHandle file = File.OpenHandle(path);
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
