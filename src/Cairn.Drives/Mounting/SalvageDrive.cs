using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Salvage;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Whatever can still be read from the folder of a drive. Nothing in the folder changes.</summary>
/// <remarks>
/// Purpose: <see cref="OfflineDrive"/> refuses a drive that lacks its format file, its lock file or its index. This
/// class reports the defect and continues, because the remaining files may hold the last shards of an object.
/// Concurrency: any number of readers. No node can open the drive until this object is disposed.
/// </remarks>
public sealed class SalvageDrive : IAsyncDisposable
{
    private const int CacheBytes = 32 << 20;

    private readonly RocksDbEnvironment _environment =
        new(new RocksDbSizes { CacheBytes = CacheBytes, MaxCacheBytes = CacheBytes });

    private readonly DriveThreads _threads = new("cairn-salvage", count: 4, limit: 256);
    private readonly OsDriveFiles _files;
    private readonly Action<string> _warn;
    private IDisposable? _lock;
    private IndexScan? _scan;
    private SalvageShardRows? _shards;
    private DirectoryInfo? _messages;
    private bool _hasWholeLog;

    private SalvageDrive(string folder, Action<string> warn)
    {
        Folder = folder;
        _warn = warn;
        _files = new OsDriveFiles(folder, _threads);
    }

    public string Folder { get; }

    /// <summary>The drive's ID, or null if neither the format file nor the index can be read.</summary>
    public DriveId? Id { get; private set; }

    /// <summary>The index, or null if nothing of it can be read.</summary>
    public SalvageIndex? Index { get; private set; }

    /// <summary>Whether nothing shows that the drive has lost a write that it had accepted.</summary>
    public bool IsComplete =>
        _hasWholeLog && Index is { IsVoting: true, IsRestored: false, HasGaps: false, Testimony.IsAccepted: false };

    /// <param name="folder">The absolute path of the drive.</param>
    /// <param name="logFolders">Folders to search for a write-ahead log that is stored outside the drive.</param>
    /// <param name="warn">Receives the description of each defect, also later and on any thread.</param>
    /// <exception cref="DriveIoException">The folder is no drive, cannot be read, or is in use (Busy).</exception>
    public static async Task<SalvageDrive> OpenAsync(
        string folder, IReadOnlyList<string> logFolders, Action<string> warn)
    {
        SalvageDrive drive = new(folder, warn);
        try
        {
            drive.Identify();
            await drive.OpenIndexAsync(logFolders);
            return drive;
        }
        catch
        {
            await drive.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether an absolute path, which need not exist, leads into the drive's folder.</summary>
    public bool Contains(string path)
    {
        while (PathStatus.Find(path) is null)
        {
            path = Path.GetDirectoryName(path)!;
        }

        string root = LinuxCalls.ResolvePath(Folder) + "/";
        return (LinuxCalls.ResolvePath(path) + "/").StartsWith(root, StringComparison.Ordinal);
    }

    /// <exception cref="DriveIoException">The document exists, but cannot be read.</exception>
    public async ValueTask<byte[]?> ReadDocumentAsync(string name, CancellationToken cancellationToken) =>
        (await CheckedDocuments.ReadAsync(_files, DriveFolders.DocumentPath(name), Id, cancellationToken)).Content;

    /// <summary>Opens a shard, even if the index does not know its file. Returns null if there is none.</summary>
    /// <exception cref="DriveIoException">The file exists, but cannot be opened.</exception>
    public async ValueTask<SalvageShard?> FindShardAsync(DataId data, CancellationToken cancellationToken)
    {
        if (_shards?.Find(data) is { IsInline: true } row)
        {
            return new SalvageShard(data, row.Inline, file: null);
        }

        string path = ShardFiles.PathOf(data);
        if (!await _files.ExistsAsync(path, cancellationToken))
        {
            return null;
        }

        return new SalvageShard(data, inline: default, await _files.OpenAsync(path, cancellationToken));
    }

    public ValueTask DisposeAsync()
    {
        _scan?.Dispose();
        _environment.Dispose();
        _threads.Dispose();
        _messages?.Delete(recursive: true);
        _lock?.Dispose();
        return ValueTask.CompletedTask;
    }

    private void Identify()
    {
        if (!PathStatus.IsFolder(Path.Combine(Folder, DriveFolders.Index))
            && !PathStatus.IsFolder(Path.Combine(Folder, DriveFolders.Shards)))
        {
            throw new DriveIoException(
                DriveFault.NotFound, "It is not a drive. Name the folder that contains index and shards.");
        }

        if (PathStatus.IsFile(Path.Combine(Folder, DriveLock.FileName)))
        {
            _lock = DriveLock.TakeForReading(Folder);
        }

        try
        {
            Id = DriveProber.ReadFormat(Folder)?.Drive ?? throw new DriveIoException(DriveFault.NotFound, "It is missing.");
        }
        catch (DriveIoException failure) when (failure.Fault != DriveFault.NewerFormat)
        {
            _warn($"Its format file cannot be read: {failure.Message}");
        }
    }

    private async Task OpenIndexAsync(IReadOnlyList<string> logFolders)
    {
        FoundLog log = await FoundLog.FindAsync(_files, logFolders);
        if (log.Problem is { } problem)
        {
            _warn(problem);
        }

        // RocksDB may write its messages even in read-only mode.
        _messages = Directory.CreateTempSubdirectory("cairn-salvage-");
        RocksDbSettings settings = new()
        {
            Path = Path.Combine(Folder, DriveFolders.Index),
            WalDirectory = log.Folder,
            LogDirectory = _messages.FullName,
            Environment = _environment,
        };
        try
        {
            _scan = await _threads.RunAsync(() => new IndexScan(settings, isLogMissing: log.Problem is not null));
        }
        catch (DriveIoException failure)
        {
            _warn($"Only its shard files are used, because its index cannot be opened: {failure.Message}");
            return;
        }

        _shards = new SalvageShardRows(_scan);
        if (_scan.IsEmpty)
        {
            _warn("Only its shards are used, because its index has no tables and no log.");
            return;
        }

        Index = await SalvageIndex.LoadAsync(_scan, _warn);
        Id ??= Index.Owner;
        _hasWholeLog = _scan.LostRecords.Count == 0;
        if (!_hasWholeLog && log.Problem is null)
        {
            _warn("Its write-ahead log is damaged or incomplete, so it may lack some of its latest writes.");
        }
    }
}
