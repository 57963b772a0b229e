namespace Cairn.Sql.Files;

/// <summary>A private folder for the cache and the workers of one process. It is made at its first use.</summary>
/// <remarks>Its owner holds a lock on a file in it. Folders whose lock is free were left by a killed process, and are removed.</remarks>
internal sealed class ScratchFolder(string parent) : IDisposable
{
    private const string Prefix = "cairn-sql-";
    private const string LockName = "lock";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly Lock _gate = new();
    private readonly string _path = Path.GetFullPath(Path.Combine(parent, Prefix + Guid.NewGuid().ToString("N")));
    private FileStream? _lock;
    private long _names;

    /// <summary>Workers may read what is here.</summary>
    public string CachePath => Ensure("cache");

    public static void Remove(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Nothing in it matters, and the next start tries again.
        }
    }

    public string NewCachePath() => Path.Combine(CachePath, $"{Interlocked.Increment(ref _names)}.parquet");

    public string NewWorkerFolder() => Ensure($"worker-{Interlocked.Increment(ref _names)}");

    public void Dispose()
    {
        if (_lock is not null)
        {
            Remove(_path);
            _lock.Dispose();
        }
    }

    private static bool IsAbandoned(DirectoryInfo folder)
    {
        try
        {
            using FileStream held = new(Path.Combine(folder.FullName, LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
            return folder.LinkTarget is null && held.Length > 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string Ensure(string name)
    {
        lock (_gate)
        {
            // Also after a cleaner of temporary files has taken the folder away.
            Directory.CreateDirectory(_path, Private);
            if (_lock is null)
            {
                _lock = new FileStream(Path.Combine(_path, LockName), FileMode.Create, FileAccess.ReadWrite, FileShare.None, 0);
                // An empty file is one that its owner has made and not locked yet.
                _lock.WriteByte(1);
                new DirectoryInfo(parent).GetDirectories(Prefix + "*").Where(IsAbandoned).ToList().ForEach(old => Remove(old.FullName));
            }

            return Directory.CreateDirectory(Path.Combine(_path, name)).FullName;
        }
    }
}
