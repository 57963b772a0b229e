using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>A summary of the rows that name shard files. It shows which files of a directory may have no row.</summary>
/// <remarks>
/// Purpose: the IDs of a large drive do not fit into memory, and each directory is spread over the whole index.
/// Each ID has a hash, which selects a cell of its directory. A cell holds the XOR of its hashes and the XOR of their
/// checksums, so a file cancels its row. If a single hash remains, the checksum confirms it. If more remain, all files
/// of the cell are suspects. This is the table of Eppstein et al., "What's the Difference?" (SIGCOMM 2011), with one
/// cell for each ID.
/// Failure: a wrong summary costs lookups or leaves an orphan. It never causes a removal.
/// </remarks>
internal sealed class ShardDigest
{
    private const int PageRows = 4096;
    private const int FilesPerCell = 8;

    // This makes 8 MiB for the drive, and about 120 files in a cell if it has 60 million.
    private const int MaxCellsPerDirectory = 2048;

    private readonly int _cellsPerDirectory;
    private readonly (ulong Hash, ulong Checksum)[] _cells;

    // The rows from this clock on are too new, or could not be read.
    private ulong _endClock;

    private ShardDigest(int filesPerDirectory)
    {
        _cellsPerDirectory = Math.Min((filesPerDirectory / FilesPerCell) + 1, MaxCellsPerDirectory);
        _cells = new (ulong, ulong)[_cellsPerDirectory * ShardFiles.DirectoryCount];
    }

    /// <summary>Reads the rows of all shards once, in order. It reads no pack.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask<ShardDigest> ReadAsync(
        IDriveIndex index, int filesPerDirectory, CancellationToken cancellationToken)
    {
        ShardDigest digest = new(filesPerDirectory);
        try
        {
            byte[]? from = [];
            while (from is { } start)
            {
                cancellationToken.ThrowIfCancellationRequested();
                await index.ScanAsync(() => from = digest.AddPage(index, start));
            }
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            // The files of the remaining rows become suspects, and are looked up one by one.
        }

        return digest;
    }

    /// <summary>Returns the files that may have no row. Call this once with the files of each directory.</summary>
    public List<DataId> FindSuspects(List<DataId> files)
    {
        foreach (DataId data in files.Where(data => data.Clock < _endClock))
        {
            Toggle(data);
        }

        return files.FindAll(IsSuspect);
    }

    private bool IsSuspect(DataId data)
    {
        (ulong hash, ulong checksum) = CellOf(data);
        bool isBalanced = hash == 0 && checksum == 0;
        bool isOfOther = checksum == Mix(hash) && hash != HashOf(data);
        return data.Clock >= _endClock || !(isBalanced || isOfOther);
    }

    /// <returns>The first key of the next page, or null at the end.</returns>
    private byte[]? AddPage(IDriveIndex index, byte[] from)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.Shards, from, [byte.MaxValue]);
        for (int rows = 0; cursor.MoveNext(); rows++)
        {
            if (rows == PageRows)
            {
                return cursor.Key.ToArray();
            }

            if (cursor.Key.Length == DataId.Size && !cursor.IsPacked && ShardRow.IsOfFile(cursor.Value))
            {
                DataId data = DataId.Read(cursor.Key);
                Toggle(data);
                _endClock = data.Clock + 1;
            }
        }

        return null;
    }

    private void Toggle(DataId data)
    {
        ref (ulong Hash, ulong Checksum) cell = ref CellOf(data);
        cell.Hash ^= HashOf(data);
        cell.Checksum ^= Mix(HashOf(data));
    }

    private ref (ulong Hash, ulong Checksum) CellOf(DataId data)
    {
        int cell = (int)(HashOf(data) % (uint)_cellsPerDirectory);
        return ref _cells[(ShardFiles.DirectoryIndex(data) * _cellsPerDirectory) + cell];
    }

    private static ulong HashOf(DataId data) => Mix(Mix(data.Clock) ^ data.Random);

    // This is SplitMix64. A CRC would not do, because the XOR of three CRCs is the CRC of the XOR.
    private static ulong Mix(ulong value)
    {
        unchecked
        {
            value += 0x9E3779B97F4A7C15;
            value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
            value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
            return value ^ (value >> 31);
        }
    }
}
