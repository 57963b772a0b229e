using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Inspection;
using Cairn.Drives.Marks;
using Cairn.Drives.Os;
using Cairn.Drives.Records;

namespace Cairn.Drives.Mounting;

/// <summary>A local drive that no node is using, opened read-only. Nothing on it changes.</summary>
/// <remarks>
/// Concurrency: one caller. The drive cannot be opened by a node until this is disposed.
/// See: <see cref="DriveOwner"/>, for a command that goes on to change the drive.
/// </remarks>
public sealed class OfflineDrive : IAsyncDisposable
{
    private readonly IDisposable _lock;
    private readonly RocksDbEnvironment _environment = new(new RocksDbSizes { CacheBytes = 32 << 20, MaxCacheBytes = 32 << 20 });
    private readonly DriveThreads _threads = new("cairn-inspect", 2, 64);
    private readonly OsDriveFiles _files;

    // RocksDB writes its message log even in read-only mode.
    private readonly string _messages = Directory.CreateTempSubdirectory("cairn-inspect-").FullName;
    private RocksDbIndex? _index;

    private OfflineDrive(string path, DriveFormat format)
    {
        Path = path;
        Format = format;
        _lock = DriveLock.TakeForReading(path);
        _files = new OsDriveFiles(System.IO.Path.GetFullPath(path), _threads);
    }

    public string Path { get; }

    public DriveFormat Format { get; }

    /// <summary>
    /// True if the drive does not vote, or will not once it is opened, because acknowledged writes may be missing.
    /// </summary>
    public bool IsDoubted => !Status.IsVoting;

    /// <summary>The status that the drive will have once a node has opened it, before any hearing.</summary>
    public DriveStatus Status { get; private set; } = null!;

    /// <summary>True if the write-ahead log is at the location that the drive has recorded.</summary>
    public bool HasLog { get; private set; }

    /// <summary>The recorded location of the write-ahead log, or null if it is stored with the index.</summary>
    internal string? LogFolder { get; private set; }

    internal IDriveIndex Index => _index!;

    /// <exception cref="DriveIoException">The path is not a drive, or the drive is in use or unreadable. The message is
    /// meant for the user.</exception>
    public static async Task<OfflineDrive> OpenAsync(string path)
    {
        DriveProbe probe = DriveProber.Probe(path);
        DriveFormat format = probe.Format ?? throw new DriveIoException(
            DriveFault.NotFound,
            $"The drive at {path} cannot be inspected: " + (probe.Problem ?? "there is no drive") + ".");
        OfflineDrive drive = new(path, format);
        try
        {
            await drive.OpenIndexAsync();
            return drive;
        }
        catch
        {
            await drive.DisposeAsync();
            throw;
        }
    }

    /// <param name="readsShards">True to read every shard file. Otherwise, only their headers and lengths are
    /// checked.</param>
    /// <param name="cancellationToken">Ends the inspection.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public Task<DriveReport> InspectAsync(bool readsShards, CancellationToken cancellationToken) =>
        new DriveInspector(Index, _files, Format.Drive, readsShards).RunAsync(cancellationToken);

    /// <summary>Returns what the drive would say in a hearing.</summary>
    /// <exception cref="DriveIoException">A mark is corrupt, or the device failed.</exception>
    public async Task<Testimony> TestifyAsync() => (await MarkRow.LoadAsync(Index)).Testify(Format.Drive).With(Status);

    /// <summary>Reads a document as LocalDrive does. Returns null if there is none.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<byte[]?> ReadDocumentAsync(string name, CancellationToken cancellationToken) =>
        (await CheckedDocuments.ReadAsync(_files, DriveFolders.DocumentPath(name), Format.Drive, cancellationToken)).Content;

    public async ValueTask DisposeAsync()
    {
        if (_index is not null)
        {
            await _index.DisposeAsync();
        }

        _threads.Dispose();
        _environment.Dispose();
        _lock.Dispose();
        Directory.Delete(_messages, recursive: true);
    }

    private async Task OpenIndexAsync()
    {
        string folder = System.IO.Path.Combine(_files.Root, DriveFolders.Index);
        (WalPlace? log, HasLog) = await new WalSearch(_files, Format.Drive, parents: []).RunAsync();
        LogFolder = log?.Folder;
        _index = await RocksDbIndex.OpenAsync(
            new RocksDbSettings
            {
                Environment = _environment,
                Path = folder,
                WalDirectory = HasLog ? log?.Folder : null,
                LogDirectory = _messages,
                Mode = RocksDbMode.ReadOnly,
            },
            _threads);
        DriveStatus stored = (await DriveStanding.LoadAsync(_index, Format.Drive)).Status;
        Status = _index.WasLossy ? stored.After(DriveEvent.LostWrites)! : stored;
    }
}
