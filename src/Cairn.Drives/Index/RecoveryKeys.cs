using Cairn.Drives.Os;

namespace Cairn.Drives.Index;

/// <summary>The keys of the rows in System that spare a drive work after a restart.</summary>
/// <remarks>
/// Older releases change the index without updating these rows. An index therefore deletes them when it is opened,
/// unless it can show that no such release has written to it.
/// </remarks>
internal static class RecoveryKeys
{
    /// <summary>The checkpoint of a rebuild.</summary>
    public static byte[] Rebuild { get; } = "rebuild"u8.ToArray();

    /// <summary>This row exists if <see cref="IDriveIndex.PendingAtOpening"/> misses no pending head.</summary>
    public static byte[] Recalled { get; } = "recalled"u8.ToArray();

    /// <summary>This row exists if the heads of all buckets and documents equal their copies.</summary>
    public static byte[] Duplicated { get; } = "duplicated"u8.ToArray();

    /// <summary>No older release has accepted a value above this ballot. Only the opening after such a release deletes it.</summary>
    public static byte[] Upgraded { get; } = "upgraded"u8.ToArray();

    public static IndexChange[] Removals =>
        [.. new[] { Rebuild, Recalled, Duplicated }.Select(key => new IndexChange(IndexFamily.System, key, default, true))];

    /// <summary>Reads one of these rows. An unreadable row counts as absent, which only costs time.</summary>
    public static async ValueTask<byte[]?> FindAsync(IDriveIndex index, byte[] key)
    {
        try
        {
            return await index.GetAsync(IndexFamily.System, key);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return null;
        }
    }
}
