using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Commit;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Caching;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Encryption;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.UnitTests.Objects.Commit;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Objects.Store;

/// <summary>The whole store over local drives on simulated disks, in one world.</summary>
internal sealed class StoreFixture : IAsyncDisposable
{
    public const string Bucket = "bucket";

    private readonly World _world;
    private readonly SimDisk[] _disks;
    private readonly bool _arePeers;
    private readonly ILayoutRegister? _register;
    private StoreLayout _layout;
    private SimProcess _process;
    private int _lives;

    private StoreFixture(
        World world, int drives, bool arePeers, Func<StoreLayout, ILayoutRegister>? register, byte leastVersion)
    {
        _arePeers = arePeers;
        _world = world;
        _process = world.Root;
        _disks = [.. Enumerable.Range(0, drives).Select(index => new SimDisk(world, "disk" + index))];
        _layout = LayoutPlanner.PlanFirst([.. _disks.Select(
            (_, index) => new LayoutDrive(IdOf(index), register is null ? "node" : "node" + index))]);
        _layout = leastVersion > 0 ? _layout.Demand(leastVersion) : _layout;
        _register = register?.Invoke(_layout);
    }

    public World World => _world;

    public IReadOnlyList<SimDisk> Disks => _disks;

    public ObjectStore Store { get; private set; } = null!;

    /// <summary>A second coordinator over the same drives, as another node would be: its own clock and locks.</summary>
    public ObjectStore OtherStore { get; private set; } = null!;

    /// <summary>Those that both coordinators have.</summary>
    public TestMasterKeys MasterKeys { get; } = new("a word", "first", "second");

    /// <summary>From the next opening on each coordinator has master keys of its own, OtherStore's made first; null: those above.</summary>
    public Func<StoreEnvironment, IMasterKeys>? MakeMasterKeys { get; set; }

    /// <summary>Creates each coordinator's clock from the clock of the process, from the next opening on.</summary>
    public Func<TimeProvider, TimeProvider> WrapTime { get; set; } = static time => time;

    /// <summary>The log from the next opening on; null for that of the world, in which a warning fails the test.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>Clock, chance and threads of the process that both belong to.</summary>
    public StoreEnvironment Environment => new(_process.Time, _process.Entropy, _process.Work);

    /// <summary>The drives as Store sees them.</summary>
    public FaultyDrive[] Drives { get; private set; } = [];

    /// <summary>The same drives as OtherStore sees them.</summary>
    public FaultyDrive[] OtherDrives { get; private set; } = [];

    /// <summary>Sets the clock forward. Waiting for days would simulate every turn of the background work.</summary>
    public void SkipTime(TimeSpan time) => _process.Time.Skew += time;

    /// <summary>Gives both coordinators a newer layout, and the drives that it adds.</summary>
    public async Task TakeLayoutAsync(StoreLayout layout)
    {
        Range added = _layout.Drives.Count..layout.Drives.Count;
        _layout = layout;
        await CallAsync(async store =>
        {
            await store.Layouts.TakeLayoutAsync(layout, Drives[added]);
            await OtherStore.Layouts.TakeLayoutAsync(layout, OtherDrives[added]);
            return true;
        });
    }

    /// <summary>
    /// Runs a scenario in a store that has the first layout, and spare drives up to the given number.
    /// </summary>
    public static void RunWithSpares(Func<StoreFixture, Task> scenario, ulong seed, StoreLayout first, int drives)
    {
        World world = new(seed);
        world.Run(() => new StoreFixture(world, drives, arePeers: true, register: null, leastVersion: 0)
        {
            _layout = first,
        }.RunAsync(scenario));
    }

    /// <summary>Runs a scenario under several seeds, so that interleavings differ.</summary>
    public static void Run(Func<StoreFixture, Task> scenario, int drives = 4, int seeds = 3)
    {
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            RunSeed(scenario, seed, drives);
        }
    }

    /// <param name="scenario">The scenario.</param>
    /// <param name="seed">Decides the interleaving.</param>
    /// <param name="drives">How many.</param>
    /// <param name="arePeers">The two coordinators tell each other of changed buckets, as nodes do.</param>
    /// <param name="register">The layout that the nodes agree on; null: there are no others.</param>
    /// <param name="leastVersion">What that layout demands of them.</param>
    public static void RunSeed(
        Func<StoreFixture, Task> scenario,
        ulong seed,
        int drives = 4,
        bool arePeers = false,
        Func<StoreLayout, ILayoutRegister>? register = null,
        byte leastVersion = 0)
    {
        World world = new(seed);
        world.Run(() => new StoreFixture(world, drives, arePeers, register, leastVersion).RunAsync(scenario));
    }

    /// <summary>Bytes that differ with the seed.</summary>
    public static byte[] Bytes(int size, int seed = 1)
    {
        byte[] bytes = new byte[size];
        new SimRandom((ulong)seed).Fill(bytes);
        return bytes;
    }

    public static PutRequest Request(string key) => new() { Bucket = Bucket, Key = key };

#pragma warning disable CA5351 // S3 defines the ETag as an MD5.
    public static string ETagOf(byte[] bytes) => Convert.ToHexStringLower(MD5.HashData(bytes));
#pragma warning restore CA5351

    public async Task<PutReceipt> PutAsync(string key, string text = "text", WriteCondition? condition = null)
    {
        ObjectResult<PutReceipt> put = await Store.PutAsync(
            Request(key) with { Condition = condition }, new TestBody(Encoding.UTF8.GetBytes(text)), default);
        Assert.Equal(ObjectError.None, put.Error);
        return put.Value!;
    }

    public async Task<DeleteReceipt> DeleteAsync(string key, VersionId? version = null)
    {
        ObjectResult<DeleteReceipt> deleted = await Store.DeleteAsync(Bucket, key, version, null, default);
        Assert.Equal(ObjectError.None, deleted.Error);
        return deleted.Value!;
    }

    public async Task<byte[]> ReadAsync(string key, VersionId? version = null)
    {
        ObjectResult<ObjectReader> opened = await Store.OpenAsync(Bucket, key, version, default);
        Assert.Equal(ObjectError.None, opened.Error);
        await using ObjectReader reader = opened.Value!;
        Assert.Equal(ObjectError.None, ObjectEncryption.Open(reader.Description.Encryption, null));
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        await reader.CopyToAsync(pipe.Writer, 0, reader.Description.Size, default);
        await pipe.Writer.CompleteAsync();
        using MemoryStream bytes = new();
        await pipe.Reader.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    /// <summary>The text of a version, or the error instead of it.</summary>
    public async Task<string> ReadTextAsync(string key, VersionId? version = null)
    {
        ObjectResult<ObjectDescription> described = await Store.DescribeAsync(Bucket, key, version, default);
        return described.IsOk
            ? Encoding.UTF8.GetString(await ReadAsync(key, version))
            : described.Error.ToString();
    }

    public async Task<ObjectDescription> DescribeAsync(string key, VersionId? version = null)
    {
        ObjectResult<ObjectDescription> described = await Store.DescribeAsync(Bucket, key, version, default);
        Assert.Equal(ObjectError.None, described.Error);
        return described.Value!;
    }

    public async Task SetVersioningAsync(BucketVersioning versioning)
    {
        ObjectResult<BucketDescription> updated = await Store.UpdateBucketAsync(
            Bucket, bucket => bucket with { Versioning = versioning }, default);
        Assert.Equal(versioning, updated.Value!.Versioning);
    }

    public async Task<string> CreateUploadAsync(
        string key, ChecksumAlgorithm? checksum = null, ChecksumType? type = null)
    {
        ObjectResult<UploadDescription> upload = await Store.CreateUploadAsync(Request(key), checksum, type, default);
        Assert.Equal(ObjectError.None, upload.Error);
        return upload.Value!.UploadId;
    }

    public async Task<CompletedPart> PutPartAsync(
        string key, string upload, int number, byte[] bytes, ChecksumAlgorithm? checksum = null)
    {
        ObjectResult<ObjectPart> part = await Store.PutPartAsync(
            Bucket, key, upload, number, new TestBody(bytes, checksum), default);
        Assert.Equal(ObjectError.None, part.Error);
        return new CompletedPart(number, part.Value!.ETag, part.Value.Checksum);
    }

    public ValueTask<ObjectResult<PutReceipt>> CompleteAsync(
        string key, string upload, params IReadOnlyList<CompletedPart> parts) =>
        Store.CompleteUploadAsync(
            new CompleteRequest { Bucket = Bucket, Key = key, UploadId = upload, Parts = parts }, default);

    /// <summary>A client that hangs up when a drive is first called for an operation.</summary>
    public CancellationTokenSource HangUpAt(string operation)
    {
        CancellationTokenSource client = new();
        Drives[0].Refuse = called =>
        {
            if (called == operation)
            {
                client.Cancel();
            }

            return DriveFault.None;
        };
        return client;
    }

    /// <summary>Lets background work that needs no long timer finish.</summary>
    public Task SettleAsync() => _world.DelayAsync(TimeSpan.FromSeconds(1));

    public Task DelayAsync(TimeSpan delay) => _world.DelayAsync(delay);

    /// <summary>Pieces of data that some disk holds a shard of.</summary>
    public int CountData() => _disks.Max(disk => disk.Tables.Table(IndexFamily.Shards).Count);

    /// <summary>Files of shards on the disk that has most of them, whether or not anything names them.</summary>
    public int CountShardFiles() => _disks.Max(disk => disk.Names.Files().Count(
        file => ShardFiles.TryParseName(Path.GetFileName(file.Path), out _)));

    /// <summary>Whether some disk holds these bytes, in a file or in the index.</summary>
    public bool Holds(byte[] bytes) => Array.Exists(_disks, disk =>
        disk.Names.Files().Any(file => ReadAll(file.Inode).AsSpan().IndexOf(bytes) >= 0)
        || Enum.GetValues<IndexFamily>().Any(family => disk.Tables.Table(family).Any(row => row.Value.AsSpan().IndexOf(bytes) >= 0)));

    /// <summary>Gives the newest shard of every disk the bytes of the oldest, under right checksums and without a proof.</summary>
    /// <param name="only">The one disk to change; null for all.</param>
    public void ForgeNewestShards(int? only = null)
    {
        foreach (SimDisk disk in only is { } index ? [_disks[index]] : _disks)
        {
            SortedDictionary<string, SimInode> shards = new(StringComparer.Ordinal);
            foreach ((string path, SimInode file) in disk.Names.Files())
            {
                if (ShardFiles.TryParseName(Path.GetFileName(path), out _))
                {
                    shards.Add(Path.GetFileName(path), file);
                }
            }

            Assert.True(ShardFiles.TryParseName(shards.Keys.Last(), out DataId forged));
            byte[] bytes = ReadAll(shards.Values.First());
            ShardLayout.WriteHeader(forged, bytes);
            long chunk = 0;
            for (int start = ShardLayout.HeaderSize; start < bytes.Length; start += ShardLayout.FrameSize)
            {
                Span<byte> frame = bytes.AsSpan(start, Math.Min(ShardLayout.FrameSize, bytes.Length - start));
                ShardLayout.WriteChecksum(forged, chunk++, frame[..^ShardLayout.ChecksumSize], frame[^ShardLayout.ChecksumSize..]);
            }

            shards.Values.Last().Write(0, bytes);
            DiskShards.DropProofs(disk);
        }
    }

    /// <summary>Registers of a kind that some disk holds a row of, tombstones included.</summary>
    public int CountRegisters(RegisterSpace space) => _disks.Max(
        disk => disk.Tables.Table(IndexFamily.Heads).Count(row => row.Key[0] == (byte)space));

    /// <summary>Calls into the process that owns the store; ends with ProcessKilledException when it dies.</summary>
    public Task<T> CallAsync<T>(Func<ObjectStore, ValueTask<T>> call)
    {
        ObjectStore store = Store;
        return _process.RunAsync(async () => await call(store));
    }

    public async Task ReopenAsync(Action? whileClosed = null)
    {
        await DisposeAsync();
        whileClosed?.Invoke();
        await OpenAsync();
    }

    /// <summary>The process dies where it stands and starts again.</summary>
    public async Task CrashAsync()
    {
        _process.Kill();
        await OpenAsync();
    }

    public ValueTask DisposeAsync() => new(_process.RunAsync(async () =>
    {
        await OtherStore.DisposeAsync();
        await Store.DisposeAsync();
    }));

    private static byte[] ReadAll(SimInode file)
    {
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    public static DriveId IdOf(int index) => new(new Guid(index + 1, 0, 0, new byte[8]));

    private async Task RunAsync(Func<StoreFixture, Task> scenario)
    {
        for (int index = 0; index < _disks.Length; index++)
        {
            await FormatAsync(index);
        }

        await OpenAsync();
        await using (this)
        {
            Assert.True((await Store.CreateBucketAsync(Bucket, default)).IsOk);
            await scenario(this);
        }
    }

    private async Task FormatAsync(int index)
    {
        SimMount mount = _disks[index].Mount();
        SimIndex empty = await SimIndex.OpenAsync(mount, _world.Root);
        DriveFormat format = new()
        {
            Deployment = new DeploymentId(new Guid(99, 0, 0, new byte[8])),
            Drive = IdOf(index),
            Drives = [.. _disks.Select((_, other) => IdOf(other))],
            Epoch = 1,
        };
        await DriveFormatter.BeginAsync(new SimFiles(mount), default);
        await DriveFormatter.FinishAsync(new SimFiles(mount), empty, format, isRecovering: false, default);
        await empty.DisposeAsync();
    }

    private async Task OpenAsync()
    {
        SimProcess process = new(_world, "store " + _lives++);
        _process = process;
        Store = await process.RunAsync(async () =>
        {
            List<IDrive> drives = [];
            for (int index = 0; index < _disks.Length; index++)
            {
                SimMount mount = _disks[index].Mount();
                drives.Add(await LocalDrive.OpenAsync(new LocalDriveParts
                {
                    Id = IdOf(index),
                    Files = new SimFiles(mount),
                    Index = await SimIndex.OpenAsync(mount, process),
                    Time = process.Time,
                    Scheduler = process.Work,
                    Options = new LocalDriveOptions { ReserveBytes = 0, ReservePercent = 0 },
                }));
            }

            OtherDrives = [.. drives.Select(drive => new FaultyDrive(drive))];
            OtherStore = Compose(process, OtherDrives, new Peer(() => Store));
            Drives = [.. drives.Select(drive => new FaultyDrive(drive))];
            return Compose(process, Drives, new Peer(() => OtherStore));
        });
    }

    private ObjectStore Compose(SimProcess process, IReadOnlyList<IDrive> drives, Peer peer) => ObjectStore.Open(new ObjectStoreParts
    {
        Layout = _layout,
        Drives = [.. drives.Take(_layout.Drives.Count)],
        Register = _register,
        Peers = _arePeers ? peer : null,
        MasterKeys = MakeMasterKeys?.Invoke(new StoreEnvironment(process.Time, process.Entropy, process.Work)) ?? MasterKeys,
        Environment = new StoreEnvironment(WrapTime(process.Time), process.Entropy, process.Work),
        Logger = Logger ?? _world.Log,
        SmallestPart = 100,
    });

    private sealed class Peer(Func<ObjectStore?> other) : ICachePeers
    {
        public ValueTask<bool> TryForgetAsync(string record, CancellationToken cancellationToken)
        {
            other()?.Forget(record);
            return ValueTask.FromResult(true);
        }
    }
}
