namespace Cairn.Drives.Os;

/// <summary>
/// A marker file in an index's folder, which says that acknowledged writes are missing from the index.
/// </summary>
/// <remarks>
/// Purpose: the evidence of a loss (a damaged or missing log) is removed before the index can record that the drive is
/// recovering. A crash or a fault in between must not let the drive vote.
/// Invariants: the marker exists from before the evidence is removed until the recovering state is durable in the
/// index. It is then renamed, so that its random content identifies a copy of it as stale.
/// </remarks>
internal static class LossMark
{
    private const string Name = "lost-writes";
    private const string RecordedName = "lost-writes.recorded";

    /// <summary>Creates the marker, which is durable on return.</summary>
    /// <exception cref="DriveIoException">The marker may not be durable, so the caller must keep the
    /// evidence.</exception>
    public static void Put(string index)
    {
        OsFault.Guard(() =>
        {
            using FileStream file = File.Create(Path.Combine(index, Name));
            file.Write(Guid.NewGuid().ToByteArray());
            file.Flush(flushToDisk: true);
        });
        LinuxCalls.SyncDirectory(index);
    }

    /// <exception cref="DriveIoException">The marker could not be checked.</exception>
    public static bool IsAt(string index) =>
        Read(index, Name) is { } token && (token.Length == 0 || !token.AsSpan().SequenceEqual(Read(index, RecordedName)));

    /// <exception cref="DriveIoException">The marker may remain, and the drive then recovers once more.</exception>
    public static void Remove(string index)
    {
        OsFault.Guard(() => File.Move(Path.Combine(index, Name), Path.Combine(index, RecordedName), overwrite: true));
        LinuxCalls.SyncDirectory(index);
    }

    private static byte[]? Read(string index, string name)
    {
        string path = Path.Combine(index, name);
        return PathStatus.Find(path) is null ? null : OsFault.Guard(() => File.ReadAllBytes(path));
    }
}
