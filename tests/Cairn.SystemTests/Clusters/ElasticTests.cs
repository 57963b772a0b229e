using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>Nodes are taken in, drained and given up, while clients write and read without a pause.</summary>
[Nodes(5)]
[Trait("suite", "soak")]
public sealed class ElasticTests
{
    private const double MostImbalance = 0.05;

    private static readonly TimeSpan MoveLimit = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Fifth_node_is_taken_in_and_the_first_one_drained_under_load_with_a_stop_half_way()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 2);
        ProcessNode[] nodes = [.. cluster.Nodes];
        using AdminClient admin = Administer(nodes[1]);
        var objects = new StoredObjects(nodes[1]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 4);
        await using SteadyLoad load = await SteadyLoad.StartAsync(
            [.. nodes.Select(TestEndpoint.Of)], workers: 4, size: 16_000);
        await using ProcessNode fifth = await ProposeAsync(cluster, admin);

        // A plan is not more than that.
        LayoutPlanReport plan = await PlanAsync(admin);
        Assert.InRange(plan.Moves, 1, 1024);
        Assert.Equal(4, (await admin.GetLayoutAsync(default)).Drives.Select(drive => drive.Node).Distinct().Count());
        Assert.False(await fifth.IsReadyAsync());

        while (!await TryApplyAsync(admin, plan))
        {
            plan = await PlanAsync(admin);
        }

        await WaitAsync(admin, report => report.Moved.Shards > 0);
        await admin.StopLayoutAsync(default);
        LayoutReport stopped = await WaitAsync(admin, report => report.UnderWay == 0);
        Assert.Equal("stopped", stopped.State);
        Assert.InRange(stopped.Waiting, 1, plan.Moves - 1);
        Assert.Equal("layout", Assert.Single((await admin.GetReadinessAsync(default)).Reasons).Code);
        await objects.WriteAsync("half way", 1);
        await objects.VerifyAsync();
        await admin.ResumeLayoutAsync(default);
        AssertBalanced(await WaitAsync(admin, report => report.State == "at rest"), drives: 10);
        await WaitReadyAsync(fifth);
        objects.Via = fifth;
        await objects.WriteAsync("on five", 1);

        await admin.ApplyLayoutAsync(new LayoutChangeRequest { Drain = [NameOf(nodes[0])] }, default);
        LayoutReport drained = await WaitAsync(admin, report => report.State == "at rest");
        Assert.All(drained.Drives.Where(drive => drive.Node == NameOf(nodes[0])), drive => Assert.Equal("left", drive.Duty));
        AssertBalanced(drained, drives: 8);
        await objects.VerifyAsync();
        await load.StopAsync();
        load.Everything().AssertNoFailure();

        // Two of those that formed the store are gone then, and the layout can still be changed.
        string[] voters = [.. nodes.Skip(1).Append(fifth).Select(NameOf).Order(StringComparer.Ordinal)];
        await WaitAsync(admin, report => report.Voters.SequenceEqual(voters));
        await nodes[0].KillAsync();
        await objects.VerifyAsync();
        await nodes[2].KillAsync();
        await admin.StopLayoutAsync(default);
        await admin.ResumeLayoutAsync(default);
        await nodes[2].StartAsync();
        await WaitReadyAsync(nodes[3]);
        objects.Via = nodes[3];
        await objects.WriteAsync("after", 1);
        await objects.VerifyAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(load.Everything().ToString());
    }

    [Fact]
    [Nodes(4)]
    public async Task Drives_added_to_a_node_are_taken_in_under_load()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 1);
        ProcessNode grown = cluster.Nodes[3];
        using AdminClient admin = Administer(cluster.Nodes[0]);
        var objects = new StoredObjects(grown);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 2);
        await using SteadyLoad load = await SteadyLoad.StartAsync(
            [.. cluster.Nodes.Take(3).Select(TestEndpoint.Of)], workers: 3, size: 16_000);

        await grown.StopAsync();
        grown.DriveArguments = [.. grown.DriveArguments, $"http://127.0.0.1:{grown.Port}{grown.AsideFolder}"];
        await grown.StartAsync();
        LayoutReport waiting = await WaitAsync(admin, report => report.Candidates.Count > 0);
        LayoutCandidate candidate = Assert.Single(waiting.Candidates);
        Assert.Equal((NameOf(grown), 1), (candidate.Node, candidate.Drives.Count));
        Assert.Equal(4, waiting.Drives.Count);

        string former = waiting.Drives.Single(drive => drive.Node == NameOf(grown)).Id;
        AdminException refusal = await Assert.ThrowsAsync<AdminException>(
            () => admin.PlanLayoutAsync(new LayoutChangeRequest { Drain = [former] }, default));
        Assert.EndsWith($"--add {NameOf(grown)} --drain {former}", refusal.Message, StringComparison.Ordinal);
        await admin.ApplyLayoutAsync(new LayoutChangeRequest { Drain = [former], Add = [NameOf(grown)] }, default);
        LayoutReport moved = await WaitAsync(admin, report => report is { State: "at rest", Candidates.Count: 0 });
        LayoutDriveReport added = Assert.Single(moved.Drives, drive => drive.Id == candidate.Drives[0]);
        Assert.Equal(("active", 1024), (added.Duty, added.Holds));
        await load.StopAsync();
        load.Everything().AssertNoFailure();
        await objects.WriteAsync("after", 1);
        await objects.VerifyAsync();

        // The arguments stay as they are, also now that one of the drives has left.
        await grown.StopAsync();
        await grown.StartAsync();
        await objects.VerifyAsync();
        Assert.Empty((await admin.GetLayoutAsync(default)).Candidates);
    }

    [Fact]
    [Nodes(1)]
    public async Task Node_alone_gets_two_more_drives_and_the_code_for_six()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions { DriveCount = 6 });
        node.DriveArguments = [.. node.DriveFolders.Take(4)];
        await node.StartAsync();
        var objects = new StoredObjects(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 3);
        using AdminClient admin = Administer(node);
        Assert.Empty((await admin.GetLayoutAsync(default)).Candidates);

        await node.StopAsync();
        node.DriveArguments = node.DriveFolders;
        await node.StartAsync();
        Assert.Equal(1, node.CountInLog("2 drives of this node are not part of the store."));
        LayoutReport waiting = await WaitAsync(admin, report => report.Candidates.Count > 0);
        Assert.Equal(2, Assert.Single(waiting.Candidates).Drives.Count);
        await objects.VerifyAsync();

        AdminException refusal = await Assert.ThrowsAsync<AdminException>(
            () => admin.ApplyLayoutAsync(new LayoutChangeRequest { Code = "4+4" }, default));
        Assert.Contains("needs 8 drives", refusal.Message, StringComparison.Ordinal);
        Assert.False((await admin.PlanLayoutAsync(new LayoutChangeRequest { KeepCode = true }, default)).ChangesCode);

        LayoutPlanReport plan = await admin.ApplyLayoutAsync(new LayoutChangeRequest(), default);
        Assert.Equal(
            ("2+2", 0, "3+3", 0),
            (plan.Before!.Code, plan.Before.Reads.Drives, plan.After!.Code, plan.After.Reads.Drives));
        Assert.Contains(plan.Warnings!, text => text.StartsWith("6 drives would share", StringComparison.Ordinal));
        Assert.All([plan.ReencodeBytes, plan.NeededBytes, plan.After.UsableBytes], bytes => Assert.True(bytes > 0));
        LayoutReport grown = await WaitAsync(admin, report => report.State == "at rest");
        Assert.Equal(("3+3", false, null), (grown.Code, grown.IsCodeFixed, grown.CodeChange));
        AssertBalanced(grown, drives: 6);
        await objects.VerifyAsync();
        await node.KillAsync();
        await node.StartAsync();
        await objects.WriteAsync("after", 2);
        await objects.VerifyAsync();
        Assert.Empty((await admin.GetLayoutAsync(default)).Candidates);
    }

    [Fact]
    public async Task Node_that_is_gone_for_good_is_removed_under_load_and_everything_is_restored_on_the_others()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 5, drivesPerNode: 1);
        // The node of the lowest name would be the one that moves.
        ProcessNode[] nodes = [.. cluster.Nodes.OrderBy(NameOf, StringComparer.Ordinal)];
        ProcessNode gone = nodes[0];
        using AdminClient admin = Administer(nodes[1]);
        var objects = new StoredObjects(nodes[1]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 3);
        await using SteadyLoad load = await SteadyLoad.StartAsync(
            [.. nodes[1..].Select(TestEndpoint.Of)], workers: 4, size: 16_000);
        await gone.KillAsync();
        await objects.WriteAsync("one is gone", 1);

        await CallAdminAsync(nodes[1], "layout", "plan", "--drain", NameOf(gone));
        Assert.Equal("at rest", (await admin.GetLayoutAsync(default)).State);
        await CallAdminAsync(nodes[1], "layout", "apply", "--drain", NameOf(gone));
        LayoutReport removed = await WaitAsync(admin, report => report.State == "at rest");
        Assert.Equal("left", Assert.Single(removed.Drives, drive => drive.Node == NameOf(gone)).Duty);
        AssertBalanced(removed, drives: 4);
        await load.StopAsync();
        load.Everything().AssertNoFailure();
        foreach (ProcessNode node in nodes[1..])
        {
            await Healing.WaitAsync(node);
        }

        // Once it is known to have failed, nobody speaks of it any more. A fast move ends while it is only suspected.
        await Eventually.HoldsAsync(async () => (await admin.GetClusterAsync(default)).Nodes.All(node => node.Name != NameOf(gone)));
        await Eventually.HoldsAsync(async () => (await admin.GetReadinessAsync(default)).Reasons.Count == 0);

        // Two of the four that are left may go: so all that was on the one that is gone is on others.
        await nodes[2].KillAsync();
        await objects.WriteAsync("two are gone", 1);
        await nodes[3].KillAsync();
        await objects.VerifyAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(load.Everything().ToString());
    }

    [Fact]
    public async Task Erase_option_spares_live_drives_and_those_of_other_nodes_and_erases_one_drained_while_offline()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 5, drivesPerNode: 1);
        ProcessNode[] nodes = [.. cluster.Nodes.OrderBy(NameOf, StringComparer.Ordinal)];
        ProcessNode node = nodes[^1];
        using AdminClient admin = Administer(nodes[0]);
        LayoutReport layout = await admin.GetLayoutAsync(default);
        string[] formats = [.. nodes.Select(ReadFormat)];
        await node.KillAsync();
        string ids = string.Join(',', layout.Drives.Select(drive => drive.Id));
        node.DriveArguments = ["--erase-drives", ids, .. node.DriveArguments];

        node.Launch();
        Assert.NotEqual(0, await node.WaitForExitAsync());
        Assert.Equal(1, node.CountInLog("has not left the store"));
        Assert.Equal(formats, nodes.Select(ReadFormat));

        await CallAdminAsync(nodes[0], "layout", "apply", "--drain", NameOf(node));
        await WaitAsync(admin, report => report.Drives.Any(drive => drive.Duty == "left"));
        node.Launch();
        await WaitAsync(admin, report => report.Candidates.Count > 0);
        Assert.Equal(1, node.CountInLog("Erased the drive"));
        Assert.Equal(formats[..^1], nodes[..^1].Select(ReadFormat));
    }

    private static string ReadFormat(ProcessNode node) =>
        File.ReadAllText(Path.Combine(node.DriveFolders[0], "format.json"));

    private static async Task CallAdminAsync(ProcessNode node, params string[] arguments)
    {
        using ScratchFolder scratch = new();
        await new ForeignProgram(CairnExecutable.FilePath, scratch.Location, new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
        }).CallAsync(["admin", .. arguments, "--endpoint", node.Endpoint.ToString()]);
    }

    // Started with everybody's endpoints and its own, it waits for an administrator.
    private static async Task<LayoutPlanReport> PlanAsync(AdminClient admin) =>
        await admin.PlanLayoutAsync(new LayoutChangeRequest(), default);

    /// <returns>False: the nodes have changed the layout themselves since the plan, as when the formation of the store has ended.</returns>
    private static async Task<bool> TryApplyAsync(AdminClient admin, LayoutPlanReport plan)
    {
        try
        {
            await admin.ApplyLayoutAsync(new LayoutChangeRequest { Epoch = plan.Epoch }, default);
            return true;
        }
        catch (AdminException refused) when (refused.Code == "LayoutChanged")
        {
            return false;
        }
    }

    private static async Task<ProcessNode> ProposeAsync(ProcessCluster cluster, AdminClient admin)
    {
        ProcessNode fifth = ProcessCluster.PrepareNode(drives: 2);
        fifth.DriveArguments = [.. cluster.Nodes[0].DriveArguments, .. ProcessCluster.EndpointsOf(fifth)];
        fifth.Launch();
        LayoutReport report = await WaitAsync(admin, report => report.Candidates.Count > 0);
        Assert.Equal(NameOf(fifth), Assert.Single(report.Candidates).Node);
        Assert.DoesNotContain(report.Drives, drive => drive.Node == NameOf(fifth));
        return fifth;
    }

    private static void AssertBalanced(LayoutReport report, int drives)
    {
        LayoutDriveReport[] active = [.. report.Drives.Where(drive => drive.Duty == "active")];
        Assert.Equal(drives, active.Length);
        double mean = active.Average(drive => drive.Holds);
        Assert.All(active, drive => Assert.InRange(drive.Holds, mean * (1 - MostImbalance), mean * (1 + MostImbalance)));
    }

    private static async Task<LayoutReport> WaitAsync(AdminClient admin, Func<LayoutReport, bool> isSo)
    {
        using var limit = new CancellationTokenSource(MoveLimit);
        while (true)
        {
            LayoutReport report = await admin.GetLayoutAsync(limit.Token);
            if (isSo(report))
            {
                return report;
            }

            // Another process has no event to await; its answers are its signal.
            await Task.Delay(TimeSpan.FromMilliseconds(100), limit.Token);
        }
    }

    private static async Task WaitReadyAsync(ProcessNode node)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await node.IsReadyAsync())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), limit.Token);
        }
    }

    private static string NameOf(ProcessNode node) => node.Endpoint.Authority;

    private static AdminClient Administer(ProcessNode node) => new(new S3ClientOptions
    {
        Endpoint = node.Endpoint,
        AccessKey = node.AccessKey,
        SecretKey = node.SecretKey,
    });
}
