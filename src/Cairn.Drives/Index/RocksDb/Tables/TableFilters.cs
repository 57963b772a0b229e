using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Asks the Bloom filters of damaged tables whether a damaged block may have held a key.</summary>
/// <remarks>
/// Purpose: one block of a small, recent table can span millions of older rows, and replace only a few of them. RocksDB
/// reads a block only if the table's filter matches, so a lookup that finds the older row clears it. The lookup can also
/// find the newer row, if the shared cache still has the block.
/// Concurrency: any number of readers.
/// </remarks>
/// <param name="settings">The settings that open the index for reading, which happens at the first call.</param>
internal sealed class TableFilters(RocksDbSettings settings) : IDisposable
{
    private readonly Lazy<RocksDbHandle?> _handle = new(() =>
    {
        try
        {
            return RocksDbHandle.Open(settings, static _ => { });
        }
        catch (DriveIoException e) when (IsDamage(e))
        {
            return null;
        }
    });

    /// <returns>Null if RocksDB cannot open the index.</returns>
    /// <exception cref="DriveIoException">The process lacks resources.</exception>
    public bool? MayBeReplaced(IndexFamily family, TableEntry older)
    {
        if (_handle.Value is not { } handle)
        {
            return null;
        }

        try
        {
            handle.TryGet(family, older.Key, BlockUse.Kept, out byte[]? row);
            return !row.AsSpan().SequenceEqual(older.Value);
        }
        catch (DriveIoException e) when (IsDamage(e))
        {
            return true;
        }
    }

    public void Dispose()
    {
        if (_handle.IsValueCreated)
        {
            _handle.Value?.Close();
        }
    }

    private static bool IsDamage(DriveIoException failure) => failure.Fault is DriveFault.Corrupt or DriveFault.Io;
}
