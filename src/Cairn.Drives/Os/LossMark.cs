namespace Cairn.Drives.Os;

/// <summary>
/// A marker file in an index's folder, which says that acknowledged writes are missing from the index.
/// </summary>
/// <remarks>
/// Purpose: the evidence of a loss (a damaged or missing log) is removed before the index can record that the drive is
/// recovering. A crash or a fault in between must not let the drive vote.
/// Invariants: the marker exists from before the evidence is removed until the recovering state is durable in the
/// index.
/// </remarks>
internal static class LossMark
{
    private const string Name = "lost-writes";

    /// <summary>Creates the marker, which is durable on return.</summary>
    /// <exception cref="DriveIoException">The marker may not be durable, so the caller must keep the
    /// evidence.</exception>
    public static void Put(string index)
    {
        OsFault.Guard(() => File.WriteAllBytes(Path.Combine(index, Name), []));
        LinuxCalls.SyncDirectory(index);
    }

    /// <exception cref="DriveIoException">The marker could not be checked.</exception>
    public static bool IsAt(string index) => PathStatus.Find(Path.Combine(index, Name)) is not null;

    /// <exception cref="DriveIoException">The marker may remain, and the drive then recovers once more.</exception>
    public static void Remove(string index)
    {
        OsFault.Guard(() => File.Delete(Path.Combine(index, Name)));
        LinuxCalls.SyncDirectory(index);
    }
}
