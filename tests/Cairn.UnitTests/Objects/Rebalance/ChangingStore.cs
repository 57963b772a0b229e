using System.IO.Pipelines;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>A store on simulated drives, some of which are spare, with a mover on each node.</summary>
/// <remarks>The nodes learn of each layout at once, and the drives have no fences. The simulator tests those.</remarks>
internal sealed class ChangingStore : ILayoutRegister, ILogger
{
    public const string Bucket = StoreFixture.Bucket;

    private readonly Dictionary<string, ObjectStore> _nodes = [];
    private readonly LayoutDrive[] _drives;
    private readonly Dictionary<(string Key, VersionId Version), byte[]> _written = [];

    private ChangingStore(QuorumFixture disks, int used, int nodes)
    {
        Disks = disks;
        _drives = [.. disks.Drives.Select((drive, number) => new LayoutDrive(drive.Id, $"node{number % nodes}"))];
        Layout = LayoutPlanner.PlanFirst(_drives[..used], CodeOf(used)).Demand(ProtocolRange.WithCodeChanges);
    }

    public QuorumFixture Disks { get; }

    public FaultyDrive[] Drives => Disks.Drives;

    public StoreLayout Layout { get; private set; }

    public ObjectStore Store => _nodes["node0"];

    public IReadOnlyCollection<ObjectStore> Nodes => _nodes.Values;

    public BucketId BucketId { get; private set; }

    public List<string> Lines { get; } = [];

    /// <summary>Changes what a node reports. Null means that it does not respond.</summary>
    public Func<NodeStanding, NodeStanding?> Report { get; set; } = static standing => standing;

    /// <summary>The change is paused in the epoch in which it reaches this stage.</summary>
    public CodeChangeStage? PausesAt { get; set; }

    public RecodeCounts Counts => RecodeCounts.Sum(Nodes.Select(node => node.Layouts.MoveCounts.Recoding));

    /// <summary>Runs a scenario on a store that uses the first drives, and has a versioned bucket.</summary>
    public static void Run(int used, int drives, Func<ChangingStore, Task> test, int nodes = 1) => QuorumFixture.Run(
        drives,
        async disks =>
        {
            ChangingStore store = new(disks, used, nodes);
            await store.OpenAsync(used);
            await test(store);
            foreach (ObjectStore node in store.Nodes)
            {
                await node.DisposeAsync();
            }
        },
        seeds: 1);

    public async Task<VersionId> PutAsync(string key, int sizeBytes)
    {
        byte[] bytes = StoreFixture.Bytes(sizeBytes, _written.Count + 1);
        ObjectResult<PutReceipt> put = await Store.PutAsync(StoreFixture.Request(key), new TestBody(bytes), default);
        Assert.Equal(ObjectError.None, put.Error);
        Expect(key, put.Value!.Version, bytes);
        return put.Value.Version;
    }

    /// <summary>Deletes a version, or adds a delete marker.</summary>
    public async Task DeleteAsync(string key, VersionId? version = null)
    {
        Assert.True((await Store.DeleteAsync(Bucket, key, version, null, default)).IsOk);
        _written.Remove((key, version ?? VersionId.Null));
    }

    public void Expect(string key, VersionId version, byte[] bytes) => _written[(key, version)] = bytes;

    /// <summary>Begins to change to the default code for a width, on the first drives.</summary>
    public Task BeginAsync(int width) =>
        PlanAsync(new LayoutChange { Added = _drives[Layout.Drives.Count..width], Code = CodeOf(width) });

    /// <summary>Adds all spare drives, and begins to change to the default code for a width.</summary>
    public Task WidenAsync(int width) =>
        PlanAsync(new LayoutChange { Added = _drives[Layout.Drives.Count..], Code = CodeOf(width) });

    /// <summary>Drains a drive to the next spare one.</summary>
    public Task DrainAsync(int drive) =>
        PlanAsync(new LayoutChange { Added = [_drives[Layout.Drives.Count]], Drained = [_drives[drive].Id] });

    public async Task StopAsync(bool isStopped) =>
        Assert.True(await TryChangeAsync(Layout, LayoutSteps.Stop(Layout, isStopped), default));

    /// <summary>Runs the change until it reaches a stage, and leaves it paused there.</summary>
    public Task PauseAtAsync(CodeChangeStage stage)
    {
        PausesAt = stage;
        return AwaitAsync(() => Layout.IsStopped);
    }

    /// <summary>Resumes the change if it is paused, and waits for its end.</summary>
    public async Task FinishAsync()
    {
        if (Layout.IsStopped)
        {
            await StopAsync(false);
        }

        await AwaitAsync(() => !Layout.IsChanging);
        await Disks.SettleAsync();
    }

    public async Task AwaitAsync(Func<bool> condition)
    {
        TimeSpan end = Disks.World.Now + TimeSpan.FromMinutes(5);
        while (!condition())
        {
            Assert.True(Disks.World.Now < end, $"{Layout.CodeChange}, {Counts}");
            await Disks.DelayAsync(TimeSpan.FromMilliseconds(50));
        }
    }

    /// <summary>Lists the entries of a space in the bucket, as one drive holds them.</summary>
    public async Task<List<(string Name, RegisterEntry Entry)>> ListAsync(
        int drive, RegisterSpace space = RegisterSpace.Objects)
    {
        ListRequest request = new()
        {
            Space = space,
            Bucket = RegisterSpaces.Find(space)!.IsOfBucket ? BucketId : default,
            AllVersions = true,
            Limit = 10_000,
        };
        ListReply reply = (await Drives[drive].Inner.ListAsync(request, default)).Value;
        return [.. from row in reply.Rows from entry in row.Entries select (Convert.ToHexString(row.Name.Span), entry)];
    }

    /// <summary>Checks that the drives hold the same committed entries, all in the layout's code.</summary>
    public async Task AssertAlikeAsync(params int[] drives)
    {
        foreach (RegisterSpaceModel space in RegisterSpaces.All)
        {
            List<(string Name, RegisterEntry Entry)> first = await ListAsync(drives[0], space.Space);
            foreach (int drive in drives)
            {
                Assert.Equal(
                    first.Select(held => (held.Name, held.Entry.Ballot, true)),
                    (await ListAsync(drive, space.Space))
                        .Select(held => (held.Name, held.Entry.Ballot, held.Entry.IsCommitted)));
            }

            Assert.All(
                first.Where(held => held.Entry.Data.Count > 0)
                    .SelectMany(held => new RecordPieces().GetPieces(space.Space, held.Entry.Body)),
                piece => Assert.Equal(Layout.Standard, piece.Code));
        }
    }

    /// <summary>Checks that every version can be read while these drives are offline.</summary>
    public async Task AssertReadableAsync(params int[] offline)
    {
        Array.ForEach(offline, drive => Drives[drive].IsOffline = true);
        foreach (((string key, VersionId version), byte[] expected) in _written)
        {
            ObjectResult<ObjectReader> opened = await Store.OpenAsync(Bucket, key, version, default);
            Assert.Equal(ObjectError.None, opened.Error);
            await using ObjectReader reader = opened.Value!;
            Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
            await reader.CopyToAsync(pipe.Writer, 0, reader.Description.Size, default);
            await pipe.Writer.CompleteAsync();
            using MemoryStream bytes = new();
            await pipe.Reader.CopyToAsync(bytes);
            Assert.True(expected.AsSpan().SequenceEqual(bytes.ToArray()), key);
        }

        Array.ForEach(offline, drive => Drives[drive].IsOffline = false);
    }

    public ValueTask<StoreLayout?> ReadAsync(CancellationToken cancellationToken) => new(Layout);

    public async ValueTask<bool> TryChangeAsync(
        StoreLayout present, StoreLayout successor, CancellationToken cancellationToken)
    {
        if (present.Epoch != Layout.Epoch)
        {
            return false;
        }

        Layout = successor;
        if (PausesAt is not null && successor.CodeChange?.Stage == PausesAt)
        {
            Layout = LayoutSteps.Stop(successor, isStopped: true);
            PausesAt = null;
        }

        await Task.WhenAll(Nodes.Select(node => node.Layouts.TakeLayoutAsync(Layout, Drives).AsTask()));
        return true;
    }

    public ValueTask<IReadOnlyList<NodeStanding>> AskAsync(CancellationToken cancellationToken) => new(
    [
        .. Layout.Drives.Select(drive => drive.Node).Distinct()
            .Select(name => Report(StandingOf(name)))
            .OfType<NodeStanding>(),
    ]);

    public ValueTask<bool> HasEnteredAsync(string node, CancellationToken cancellationToken) => new(false);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        Lines.Add(formatter(state, exception));
        if (exception is not null)
        {
            Disks.World.Fail(Lines[^1], exception);
        }
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    private static CodeChoice CodeOf(int width) => new(width, width / 2, width / 2);

    private NodeStanding StandingOf(string name)
    {
        ObjectStore? node = _nodes.GetValueOrDefault(name);
        return new NodeStanding(name, Layout.Epoch, Layout.Progress.Floor, node?.Layouts.MoveCounts ?? default)
        {
            Version = ProtocolRange.Current.Newest,
            IsMoving = node is not null,
        };
    }

    private async Task PlanAsync(LayoutChange change) =>
        Assert.True(await TryChangeAsync(Layout, ChangePlanner.Plan(Layout, change).Layout, default));

    private async Task OpenAsync(int used)
    {
        foreach (string name in Layout.Drives.Select(drive => drive.Node).Distinct())
        {
            _nodes[name] = ObjectStore.Open(new ObjectStoreParts
            {
                Layout = Layout,
                Drives = Drives[..used],
                Register = this,
                Environment = Disks.Engine.Environment,
                Logger = this,
                SmallestPart = 100,
            });
            _nodes[name].Layouts.StartMoving(name, new MoveOptions { Patience = TimeSpan.FromSeconds(3) });
        }

        BucketId = (await Store.CreateBucketAsync(Bucket, default)).Value!.Id;
        await Store.UpdateBucketAsync(Bucket, bucket => bucket with { Versioning = BucketVersioning.Enabled }, default);
    }
}
