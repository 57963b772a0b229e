using System.Diagnostics;
using Cairn.Client.Admin;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Growth;

/// <summary>One store grows from one drive to eight nodes while clients use it and nodes are killed.</summary>
/// <remarks>
/// Failure: the history and the nodes' logs are kept in artifacts/system-tests.
/// The test does not check events, or how fast the store changes.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "interop")]
public sealed class GrowthJourneyTests : IAsyncDisposable
{
    private const int OperationsPerPhase = 30;
    private const int FinalDataShards = 4;

    // A step passes through several states within seconds, and the test must not miss the one that it waits for.
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RestInterval = TimeSpan.FromMilliseconds(500);

    // Eight nodes of a development build compile their code on two processors while they move the data.
    private static readonly TimeSpan WatchLimit = TimeSpan.FromMinutes(5);

    private readonly GrowingStore _store = new();
    private readonly ChaosHistory _history = new();
    private readonly KeptObjects _kept = new();
    private readonly ScratchFolder _scratch = new();
    private readonly GrowthLoad _load;

    public GrowthJourneyTests() => _load = new GrowthLoad(_store, _history);

    private ProcessNode First => _store.Nodes[0];

    [Fact]
    public async Task One_drive_becomes_eight_nodes_under_load_and_any_four_can_then_be_lost()
    {
        await BeginWithOneDriveAsync();
        await GrowToFourDrivesAsync();

        // A running drive may also hold shards of writes that it has missed. A clean stop removes those.
        await _store.StopAsync(0);
        ILookup<string, int> old = ShardCensus.ListFiles(_store.Nodes);
        await GrowToFourNodesAsync();
        await GrowToEightNodesAsync();
        await ShardCensus.ExpectGoneAsync(_store.Nodes, old);

        await _load.StopAsync();
        await _kept.CompleteOpenUploadAsync(First);
        await KeptObjects.VerifyLocksAsync(First);
        await Task.WhenAll(_store.Nodes.Select(Healing.WaitAsync));
        await LoseAsync([0, 1, 2, 3], witness: 7);
        await LoseAsync([0, 4, 5, 7], witness: 2);

        long shareBytes = await ShardCensus.MeasureObjectsAsync(First) / FinalDataShards;
        await Task.WhenAll(Enumerable.Range(0, GrowingStore.NodeCount).Select(_store.StopAsync));
        ShardCensus.AssertOneShardOnEach(_store.Nodes);
        await Task.WhenAll(_store.Nodes.Select(node => ShardCensus.AssertHoldsAsync(node, shareBytes)));
        _history.Remark($"Each node holds a quarter of the data, which is {shareBytes} bytes.");
    }

    public async ValueTask DisposeAsync()
    {
        await _load.DisposeAsync();
        await _store.DisposeAsync();
        _history.Remark(_history.Summary);
        _history.Save(Path.Combine(RepositoryFolder.Artifacts, "system-tests", "growth-history.txt"));
        _scratch.Dispose();
    }

    private async Task BeginWithOneDriveAsync()
    {
        First.DriveArguments = [First.DriveFolders[0]];
        await _store.StartAsync(0);
        await _kept.CreateAsync(First);
        await RunResticAsync(First, "init");
        await WriteAsync(First, "one-drive");
        await _load.StartAsync();
        await ExpectRestAsync("1+0", nodes: 1);
    }

    private async Task GrowToFourDrivesAsync()
    {
        await _store.StopAsync(0);
        ILookup<string, int> old = ShardCensus.ListFiles(_store.Nodes);
        First.DriveArguments = First.DriveFolders;
        await _store.StartAsync(0);
        await _store.ApplyAsync(candidates: 1);
        await ExpectRestAsync("2+2", nodes: 1);
        await ShardCensus.ExpectGoneAsync(_store.Nodes, old);
    }

    // The victim is a new node, because the first one still holds several shards of each object.
    private async Task GrowToFourNodesAsync()
    {
        _store.ListNodes(4);
        Array.ForEach([1, 2, 3], node => _store.Nodes[node].Launch());
        await _store.StartAsync(0);
        await _store.ApplyAsync(candidates: 3);
        Task admission = _store.AdmitAsync([1, 2]);
        await WatchAsync(WatchInterval, layout => layout.UnderWay > 0 && layout.Drives.Any(
            drive => drive.Node == _store.Nodes[3].Endpoint.Authority && drive.Holds > 0));
        await InterruptAsync(victim: 3, witness: 0, "four-nodes");
        await admission;
        await ExpectRestAsync("2+2", nodes: 4);
    }

    private async Task GrowToEightNodesAsync()
    {
        _store.ListNodes(8);
        Array.ForEach([4, 5, 6, 7], node => _store.Nodes[node].Launch());
        await _store.ApplyAsync(candidates: 4);
        Task admission = _store.AdmitAsync([4, 5, 6, 7]);
        await WatchAsync(WatchInterval, layout => layout is { CodeChange.Stage: "encoding", Reencoded.Objects: > 0 });
        await InterruptAsync(victim: 0, witness: 1, "eight-nodes");
        await admission;
        await ExpectRestAsync("4+4", nodes: 8);
    }

    /// <summary>Waits until the step that is in progress has reached the given state.</summary>
    private async Task<LayoutReport> WatchAsync(TimeSpan interval, Func<LayoutReport, bool> isReached)
    {
        Stopwatch clock = Stopwatch.StartNew();
        LayoutReport layout = await _store.GetLayoutAsync(0);
        while (!isReached(layout))
        {
            Assert.True(layout.State == "moving" && clock.Elapsed < WatchLimit, $"The state was not reached: {layout}");
            await Task.Delay(interval);
            layout = await _store.GetLayoutAsync(0);
        }

        return layout;
    }

    /// <summary>Kills a node in the middle of a step, uses the store without it, and starts it again.</summary>
    private async Task InterruptAsync(int victim, int witness, string name)
    {
        await _store.KillAsync(victim);
        _history.Fault("kill", $"node {victim + 1}");
        await _load.ExpectProgressAsync(OperationsPerPhase);
        await WriteAsync(_store.Nodes[witness], name);
        await _kept.VerifyAsync(_store.Nodes[witness]);
        LayoutReport layout = await _store.GetLayoutAsync(witness);
        _history.Remark($"Without the node, {layout.Waiting + layout.UnderWay} moves remain. {layout.CodeChange}");
        Assert.Equal("moving", layout.State);
        await _store.StartAsync(victim);
    }

    private async Task ExpectRestAsync(string code, int nodes)
    {
        LayoutReport layout = await WatchAsync(RestInterval, layout => layout.State == "at rest");
        Assert.Equal(code, layout.Code);
        Assert.Equal(nodes, layout.Drives.Where(drive => drive.Holds > 0).DistinctBy(drive => drive.Node).Count());
        _history.Remark($"The store is at rest with {code} on {layout.Drives.Count} drives.");
        await _load.ExpectProgressAsync(OperationsPerPhase);
        await _kept.VerifyAsync(_store.Nodes[nodes - 1]);

        // The next step kills a node, which is only safe when the previous victim has caught up.
        await Task.WhenAll(_store.Nodes.Take(nodes).Select(Healing.WaitAsync));
    }

    /// <summary>Kills the nodes, reads everything without them, and starts them again.</summary>
    private async Task LoseAsync(int[] victims, int witness)
    {
        string names = $"nodes {string.Join(", ", victims.Select(victim => victim + 1))}";
        await Task.WhenAll(victims.Select(_store.KillAsync));
        _history.Fault("kill", names);
        await _kept.VerifyAsync(_store.Nodes[witness]);
        await _load.VerifyAsync(witness, $"without {names}");

        // Half of the nodes cannot accept writes, so restic cannot store its lock.
        await RunResticAsync(_store.Nodes[witness], "check", "--read-data", "--no-lock");
        await _store.StartAsync(victims);
        await Task.WhenAll(_store.Nodes.Select(Healing.WaitAsync));
    }

    private async Task WriteAsync(ProcessNode node, string name)
    {
        await _kept.WriteAsync(node, name);
        string tree = _scratch.CreateFolder("tree");
        Payload.WriteFile(Path.Combine(tree, name), seed: Directory.GetFiles(tree).Length, size: 2_000_000);
        await RunResticAsync(node, "backup", tree);
    }

    private async Task RunResticAsync(ProcessNode node, params string[] arguments)
    {
        Dictionary<string, string> environment = new()
        {
            ["AWS_ACCESS_KEY_ID"] = node.AccessKey,
            ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey,
            ["AWS_DEFAULT_REGION"] = TestEndpoint.Region,
            ["RESTIC_REPOSITORY"] = $"s3:{node.Endpoint}restic",
            ["RESTIC_PASSWORD"] = "password",
        };
        ForeignProgram restic = new(InstalledPrograms.Current("restic"), _scratch.Location, environment);
        ProgramResult result = await restic.CallAsync([.. arguments, "--no-cache"]);
        Assert.DoesNotContain("retrying", result.Errors, StringComparison.Ordinal);
    }
}
