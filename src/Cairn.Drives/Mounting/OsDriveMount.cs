using Cairn.Drives.Bays;
using Cairn.Drives.Commit;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Local;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Os.Scheduling;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>The resources of one open drive: its folder, lock, threads and index.</summary>
/// <remarks>
/// Purpose: opens them in order and closes them in reverse order, whichever step fails.
/// Invariants: the index is opened only while the lock is held. Files and index are accessed through the pinned folder.
/// </remarks>
internal sealed class OsDriveMount : IAsyncDisposable
{
    private const int MaxWaitingCalls = 4096;
    private const int TokenBytes = 16;

    /// <summary>The index file that leads to all other index files.</summary>
    private const string Current = "CURRENT";

    private readonly string _path;
    private readonly RocksDbEnvironment _environment;
    private readonly OsDriveOptions _options;
    private readonly PinnedFolder _folder;
    private readonly DriveLock _lock;
    private readonly WalLocation _wal;
    private LocalDrive? _drive;
    private SpaceWorker? _space;

    private OsDriveMount(string path, RocksDbEnvironment environment, OsDriveOptions options)
    {
        _path = path;
        _environment = environment;
        _options = options;
        _folder = new PinnedFolder(path);
        try
        {
            byte[] token = new byte[TokenBytes];
            options.Entropy.Fill(token);
            _lock = DriveLock.Take(_folder.Path, token);
            Threads = new DriveThreads(
                "cairn-drive", options.ThreadsPerDrive, MaxWaitingCalls, DeviceScheduler.For(_folder.Path));
            Files = new OsDriveFiles(_folder.Path, Threads);
            _wal = new WalLocation(Files, IndexFolder, Convert.ToHexStringLower(token));
        }
        catch
        {
            _lock?.Dispose();
            _folder.Dispose();
            throw;
        }
    }

    public DriveThreads Threads { get; }

    public OsDriveFiles Files { get; }

    private string IndexFolder => Path.Combine(_folder.Path, DriveFolders.Index);

    /// <summary>Formats an empty folder. The drive is not open afterwards.</summary>
    /// <exception cref="DriveIoException">The device failed. Formatting can start again.</exception>
    public static async ValueTask FormatAsync(
        string path, DriveFormat format, bool isRecovering, RocksDbEnvironment environment, OsDriveOptions options)
    {
        await using OsDriveMount mount = await TakeAsync(path, environment, options);

        // A drive may have been mounted at the path since it was probed. The pinned folder cannot change any more.
        if (!await mount.Threads.RunAsync(() => OsFault.Guard(() => DriveProber.IsEmpty(mount._folder.Path))))
        {
            throw new DriveIoException(DriveFault.Offline, "it is no longer empty");
        }

        await DriveFormatter.BeginAsync(mount.Files, CancellationToken.None);
        await mount.Threads.RunAsync(() => OsFault.Guard(() => ClearForFormat(mount._folder.Path)));
        string? wal = mount.WalFolderOf(format.Drive);
        mount._wal.Owner = format.Drive;
        mount._wal.KeepFormer(wal);
        await mount._wal.CreateAsync(wal);
        await using RocksDbIndex index = await RocksDbIndex.OpenAsync(
            mount.Settings(wal, RocksDbMode.Create), mount.Threads);
        await DriveFormatter.FinishAsync(mount.Files, index, format, isRecovering, CancellationToken.None);
    }

    /// <summary>Replaces the index of a closed drive with one that holds its readable rows, and records what is lost.</summary>
    /// <remarks>The bay says what the store knows about its other drives. Without one, nothing is assumed of them.</remarks>
    /// <exception cref="DriveIoException">The path holds another drive, or the device failed. The call can be
    /// repeated.</exception>
    public static async ValueTask RepairIndexAsync(
        string path,
        DriveFormat expected,
        RocksDbEnvironment environment,
        OsDriveOptions options,
        DriveBay? bay,
        CancellationToken cancellationToken)
    {
        await using OsDriveMount mount = await TakeAsync(path, environment, options);
        await mount.DemandAsync(expected);
        IndexRepairParts parts = new()
        {
            Drive = expected.Drive,
            Files = mount.Files,
            Threads = mount.Threads,
            Environment = environment,
            LogFolders = options.WalDirectory is { } logs ? [logs] : [],
            IsThorough = bay?.IsOnlyDrive?.Invoke() != false && expected.Drives.Count == 1,
            IsIndexSpareAsync = bay?.IsIndexSpareAsync,
        };
        await IndexRepair.RunAsync(parts, cancellationToken);
    }

    /// <summary>Replaces format.json of a drive that is not open.</summary>
    /// <exception cref="DriveIoException">The write failed. Either the old format or the new one is in
    /// place.</exception>
    public static async ValueTask RewriteFormatAsync(
        string path, DriveFormat format, RocksDbEnvironment environment, OsDriveOptions options)
    {
        await using OsDriveMount mount = await TakeAsync(path, environment, options);
        await DriveFormatter.WriteAsync(mount.Files, format, CancellationToken.None);
    }

    /// <summary>Replaces format.json of a drive that this process has already opened and locked.</summary>
    /// <exception cref="DriveIoException">The write failed. Either the old format or the new one is in
    /// place.</exception>
    public static async ValueTask RewriteOpenFormatAsync(string path, DriveFormat format)
    {
        using PinnedFolder folder = new(path);
        using DriveThreads threads = new("cairn-format", count: 1, MaxWaitingCalls);
        await DriveFormatter.WriteAsync(new OsDriveFiles(folder.Path, threads), format, CancellationToken.None);
    }

    /// <summary>Opens the drive that belongs at the path.</summary>
    /// <exception cref="DriveIoException">The drive is absent or cannot be opened. The message tells the user what to
    /// do.</exception>
    public static async ValueTask<MountedDrive> OpenAsync(
        string path,
        DriveFormat expected,
        RocksDbEnvironment environment,
        OsDriveOptions options,
        Action<DriveIoException> onFault)
    {
        OsDriveMount? mount = null;
        try
        {
            mount = await TakeAsync(path, environment, options);
            DriveFormat found = await mount.DemandAsync(expected);
            await mount.OpenDriveAsync(expected.Drive, onFault);
            await mount.RepairDocumentsAsync(found);
            OsDriveMount opened = mount;
            return new MountedDrive(opened._drive!, opened.IsPresentAsync, opened.DisposeAsync)
            {
                NeedsReopening = () => opened._space!.NeedsReopening,
                DeleteOldIndexesAsync = () =>
                    opened.Threads.RunAsync(() => OsFault.Guard(() => IndexRepair.DeleteOldIndexes(opened._folder.Path))),
            };
        }
        catch (DriveIoException e)
        {
            if (mount is not null)
            {
                await mount.DisposeAsync();
            }

            throw new DriveIoException(e.Fault, $"The drive at {path} cannot be used: {Explain(e, path, options)}.", e)
            {
                IsOfIndex = e.IsOfIndex,
                IsOutOfResources = e.IsOutOfResources,
            };
        }
    }

    /// <summary>Explains to the user why a drive failed, as a clause for use within a sentence.</summary>
    public static string Explain(DriveIoException failure, string path, OsDriveOptions options)
    {
        string? advice = failure.IsDenied
            ? AccessAdvice.For(path) ?? (options.WalDirectory is { } logs ? AccessAdvice.For(logs) : null)
            : null;
        return advice ?? PinnedFolder.Unpin(failure.Message, path).TrimEnd('.');
    }

    public async ValueTask DisposeAsync()
    {
        if (_drive is not null)
        {
            await _drive.DisposeAsync();
        }

        if (_space is not null)
        {
            await _space.DisposeAsync();
        }

        Threads.Dispose();
        _lock.Dispose();
        _folder.Dispose();
    }

    // Use a dedicated thread, because a device that hangs would block a pool thread that other work needs.
    private static async Task<OsDriveMount> TakeAsync(string path, RocksDbEnvironment environment, OsDriveOptions options)
    {
        using DriveThreads threads = new("cairn-open", count: 1, MaxWaitingCalls);
        return await threads.RunAsync(() => new OsDriveMount(path, environment, options));
    }

    private ValueTask<bool> IsPresentAsync() => new(Threads.RunAsync(() =>
        _lock.IsAt(_path)
        && (PathStatus.IsFile(Path.Combine(_path, DriveFormat.FileName))
            || PathStatus.IsFile(Path.Combine(_path, DriveFormat.FileName + CheckedCopy.Suffix)))));

    private async ValueTask<DriveFormat> DemandAsync(DriveFormat expected)
    {
        DriveFormat? found = await DriveFormatter.ReadAsync(Files, CancellationToken.None);
        if (DriveVerdict.Refusal(found, expected) is { } refusal)
        {
            throw new DriveIoException(DriveFault.Offline, refusal);
        }

        _wal.Owner = expected.Drive;
        return found!;
    }

    // The index has confirmed the drive's ID and its log by now, so documents of an older release get their checksums too.
    private async ValueTask RepairDocumentsAsync(DriveFormat format)
    {
        try
        {
            await _drive!.Documents.RepairAsync(DriveFormat.FileName, DriveFormatCodec.Encode(format), CancellationToken.None);
            await _wal.RepairAsync(_drive.Documents);
        }
        catch (DriveIoException)
        {
            // A drive that is full or refuses writes still serves reads. The next opening tries again.
        }
    }

    private async ValueTask OpenDriveAsync(DriveId id, Action<DriveIoException> onFault)
    {
        DemandIndex();
        ReserveFiles reserve = new(IndexFolder);
        if (!RocksDbOpening.HasRoom(await Files.StatAsync(CancellationToken.None)))
        {
            await Threads.RunAsync(reserve.Release);
        }

        string? wal = WalFolderOf(id);
        await _wal.SettleAsync(wal, CloseLogAsync);
        RocksDbIndex index = await OpenIndexAsync(wal, reserve);
        _drive = await LocalDrive.OpenAsync(new LocalDriveParts
        {
            Id = id,
            Files = Files,
            Index = index,
            Time = _options.Time,
            Scheduler = _options.Scheduler,
            Options = _options.Drive,
            LostWrites = index.WasLossy,
            OnFault = onFault,
        });
        if (index.WasLossy)
        {
            LossMark.Remove(IndexFolder);
        }

        _space = new SpaceWorker(_drive, index, reserve, Threads, _options);
        _space.Start();
    }

    private async ValueTask<RocksDbIndex> OpenIndexAsync(string? wal, ReserveFiles reserve)
    {
        if (await TryOpenForWritingAsync(wal) is { } index)
        {
            return index;
        }

        // The reserve files may be enough for replaying a long log.
        await Threads.RunAsync(reserve.Release);
        return await TryOpenForWritingAsync(wal) ?? await RocksDbIndex.OpenAsync(Settings(wal, RocksDbMode.LogOnly), Threads);
    }

    /// <returns>Null if too few bytes or inodes are free.</returns>
    private async ValueTask<RocksDbIndex?> TryOpenForWritingAsync(string? wal)
    {
        try
        {
            return await RocksDbIndex.OpenAsync(Settings(wal, RocksDbMode.Open), Threads);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Full)
        {
            return null;
        }
    }

    // Before the log moves, opening the index replays the old log into it, as every opening does.
    private async ValueTask CloseLogAsync(string? wal)
    {
        RocksDbIndex index = await RocksDbIndex.OpenAsync(Settings(wal, RocksDbMode.Open), Threads);
        await index.DisposeAsync();
    }

    private string? WalFolderOf(DriveId id) =>
        _options.WalDirectory is { } shared ? Path.Combine(Path.GetFullPath(shared), id.ToString()) : null;

    private RocksDbSettings Settings(string? wal, RocksDbMode mode) => new()
    {
        Environment = _environment,
        Path = IndexFolder,
        WalDirectory = wal,
        Mode = mode,
        CanRepair = () => new IndexFolders(Files.Root).HasRoomForCopy(),
        IsPendingHead = RegisterHead.IsPending,
    };

    // RocksDB cannot distinguish a lost database from one that was never created.
    private void DemandIndex()
    {
        if (!PathStatus.IsFile(Path.Combine(IndexFolder, Current)))
        {
            throw new DriveIoException(DriveFault.Corrupt, "its index is missing") { IsOfIndex = true };
        }
    }

    // Anything here remains from an interrupted formatting, because the probe rejects every other folder that is not
    // empty.
    private static void ClearForFormat(string root)
    {
        RemoveIndex(root);
        RemoveFolder(root, DriveFolders.Shards);
    }

    // Delete CURRENT first, because the index cannot open without it. Otherwise a crash could leave an index that lacks
    // only its log, and that would open.
    private static void RemoveIndex(string root)
    {
        string index = Path.Combine(root, DriveFolders.Index);
        if (PathStatus.IsFile(Path.Combine(index, Current)))
        {
            File.Delete(Path.Combine(index, Current));
            LinuxCalls.SyncDirectory(index);
        }

        RemoveFolder(root, DriveFolders.Index);
    }

    private static void RemoveFolder(string root, string name)
    {
        string path = Path.Combine(root, name);
        if (PathStatus.IsFolder(path))
        {
            OwnEntries.Delete(path);
        }

        LinuxCalls.SyncDirectory(root);
    }
}
