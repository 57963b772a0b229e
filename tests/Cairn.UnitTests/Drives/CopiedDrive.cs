using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Mounting;
using Cairn.TestSupport.Drives;

namespace Cairn.UnitTests.Drives;

/// <summary>A real drive that is copied to one target again and again, as by rsync without --delete.</summary>
internal sealed class CopiedDrive : DriveFixture
{
    private readonly ScratchDrives _scratch = new(1);
    private LocalDriveSet? _open;

    public CopiedDrive(bool hasWalDirectory) => WalDirectory = hasWalDirectory ? Path.Combine(Source, "wal") : null;

    public override IDrive Drive { get; protected set; } = null!;

    /// <summary>By default, a few dozen writes fill several log files, packs and tables.</summary>
    public RocksDbSizes Sizes { get; init; } = new()
    {
        CacheBytes = 8 << 20,
        WriteBufferBytes = 2 << 20,
        BufferBytes = 8 << 10,
        LogFileBytes = 24 << 10,
        PackBytes = 8 << 10,
    };

    public string? WalDirectory { get; set; }

    public string Source => Path.Combine(_scratch.Root, "source");

    public string Target => Path.Combine(_scratch.Root, "target");

    public string Folder => Path.Combine(Source, "drive");

    public override async Task ReopenAsync()
    {
        await StopAsync();
        _open = await LocalDriveSet.OpenAsync([Folder], _scratch.Options with { Index = Sizes, WalDirectory = WalDirectory });
        Drive = _open.Bays[0];
    }

    public async Task StopAsync()
    {
        if (_open is not null)
        {
            await _open.DisposeAsync();
            _open = null;
        }
    }

    /// <summary>Copies until the drive was at rest for a whole pass, so the target has all that a crash would leave.</summary>
    public void Copy()
    {
        while (!TryCopy())
        {
            Thread.Yield();
        }
    }

    /// <summary>Stops the drive, and puts the copy of a subfolder, or of everything, in its place.</summary>
    public async Task SwitchToCopyAsync(string subfolder = "")
    {
        await StopAsync();
        Directory.Delete(Path.Combine(Source, subfolder), recursive: true);
        Directory.Move(Path.Combine(Target, subfolder), Path.Combine(Source, subfolder));
    }

    /// <summary>Leaves the index of the stopped drive as a release without checkpoints does.</summary>
    public void RemoveCheckpoint() => WriteToTables([new(IndexFamily.System, LogCheckpoint.Key, default, true)]);

    /// <summary>Changes the index of the stopped drive without its log.</summary>
    public void WriteToTables(IReadOnlyList<IndexChange> changes) => UseTables(handle =>
    {
        handle.Write(new WriteBatchEncoder(handle.FamilyIds()).Encode(changes).Span);
        handle.Flush();
    });

    /// <summary>Merges the tables of a family of the stopped drive.</summary>
    public void Compact(IndexFamily family) => UseTables(handle => handle.Compact(family));

    public string[] List(string pattern) =>
        [.. Directory.GetFiles(Source, pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public string[] Describe() =>
        [.. List("*").Select(path => $"{path} {new FileInfo(path).Length} {File.GetLastWriteTimeUtc(path).Ticks}")];

    public override async ValueTask DisposeAsync()
    {
        await StopAsync();
        _scratch.Dispose();
    }

    private void UseTables(Action<RocksDbHandle> use)
    {
        using RocksDbEnvironment environment = new(Sizes);
        RocksDbSettings settings = new() { Environment = environment, Path = Path.Combine(Folder, "index") };
        RocksDbHandle handle = RocksDbHandle.Open(settings, unused => unused.Close());
        use(handle);
        handle.BeginClose();
    }

    private bool TryCopy()
    {
        try
        {
            string[] before = Describe();
            foreach (string path in List("*"))
            {
                string copy = Path.Combine(Target, Path.GetRelativePath(Source, path));
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);

                // .NET cannot open the lock file, which is empty.
                File.WriteAllBytes(copy, new FileInfo(path).Length == 0 ? [] : File.ReadAllBytes(path));
            }

            return Describe().SequenceEqual(before);
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
