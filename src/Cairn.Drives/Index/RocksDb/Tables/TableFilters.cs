using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Asks the Bloom filters of damaged tables whether a damaged block may have held a key.</summary>
/// <remarks>
/// Purpose: one block of a small, recent table can span millions of older rows, and replace only a few of them. RocksDB
/// reads a block only if the table's filter matches, so a lookup that succeeds clears the row.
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
    public bool? MayBeInDamagedBlock(IndexFamily family, byte[] key)
    {
        try
        {
            return _handle.Value is { } handle ? !handle.TryGet(family, key, BlockUse.Kept, out _) : null;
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
