namespace Cairn.Sql.Files;

/// <summary>A private folder for the cache and the workers of one process. It is made at its first use.</summary>
/// <remarks>Its owner holds a lock on a file in it. Folders whose lock is free were left by a killed process, and are removed.</remarks>
internal sealed class ScratchFolder(string parent) : IDisposable
{
    private const string Prefix = "cairn-sql-";
    private const string LockName = "lock";
    private const string TemporaryName = "cache/temporary";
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

    /// <summary>Returns the size of the files in a folder and below it, which may change in the meantime.</summary>
    public static long Measure(string path)
    {
        try
        {
            return new DirectoryInfo(path).EnumerateFiles("*", SearchOption.AllDirectories)
                .Sum(file => file.Exists ? file.Length : 0);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder has not been created yet, or is being removed.
            return 0;
        }
    }

    /// <summary>Returns the size of all files but those of the cache, which are many and sparse.</summary>
    public long MeasureUncached() => Directory.Exists(_path)
        ? Directory.GetDirectories(_path, "worker-*").Append(Path.Combine(_path, TemporaryName)).Sum(Measure)
        : 0;

    /// <summary>Returns a path for a file that workers may read, and that the cache does not manage.</summary>
    public string NewTemporaryPath() =>
        Path.Combine(Ensure(TemporaryName), $"{Interlocked.Increment(ref _names)}.parquet");

    public string NewCachePath(string ending = ".parquet") => Path.Combine(CachePath, $"{Interlocked.Increment(ref _names)}{ending}");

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
