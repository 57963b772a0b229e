using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>Method: nodes of a cluster die one after the other, and what is left says how it stands and what to do.</summary>
[Trait("suite", "system")]
public sealed class VerdictTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Folders_on_one_disk_fail_together_and_its_space_counts_once()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 4 });
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        Assert.Equal(4, (await admin.GetVerdictAsync(default)).DrivesOnOneDevice);
        Assert.InRange((await admin.GetCapacityAsync(default)).Raw, 1, new DriveInfo(node.HomeFolder).TotalSize);
    }

    [Fact]
    [Nodes(4)]
    public async Task Each_node_that_dies_makes_the_verdict_worse_and_is_named()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 1);
        ProcessNode[] nodes = [.. cluster.Nodes];
        using AdminClient admin = new(TestEndpoint.Of(nodes[0]).ToOptions());
        await Eventually.HoldsAsync(async () => (await admin.GetClusterWithJobsAsync(default)).Nodes
            .All(node => node.Jobs?.Single(job => job.Name == "layout").State == "idle"));
        VerdictReport well = await WaitAsync(nodes[0], "well", missingNodes: 0);
        Assert.Equal((2, 2), (well.SpareShards, well.ParityShards));
        AssertAdvice(well);
        await Eventually.HoldsAsync(async () =>
            await admin.GetVerdictAsync(default) is { DrivesOnOneDevice: 4, Safety.Reads: { Drives: 0, Nodes: 2 } });
        Assert.InRange((await admin.GetCapacityAsync(default)).Raw, 1, new DriveInfo(nodes[0].HomeFolder).TotalSize);
        Assert.All(nodes, node => Assert.DoesNotContain("failed and will be retried", node.Log, StringComparison.Ordinal));

        await nodes[3].KillAsync();
        VerdictReport atRisk = await WaitAsync(nodes[0], "writesAtRisk", missingNodes: 1);
        Assert.Equal((1, 1_024, 0), (atRisk.SpareShards, atRisk.PartitionsAtRisk, atRisk.PartitionsWithoutWrites));
        Assert.NotNull(atRisk.Since);
        AssertAdvice(atRisk, "nodeAway warn");
        Assert.Equal(Assert.Single(atRisk.Missing), atRisk.Advice[0].Subject);

        await nodes[2].KillAsync();
        VerdictReport refused = await WaitAsync(nodes[0], "writesFail", missingNodes: 2);
        Assert.Equal((0, 1_024, 0), (refused.SpareShards, refused.PartitionsWithoutWrites, refused.PartitionsWithoutReads));
        AssertAdvice(refused, "nodeAway bad", "nodeAway bad", "noMajority bad");

        // Nobody can read the users any more; root is signed in to the console, and sees it there.
        using var browser = new HttpClient { BaseAddress = nodes[0].ConsoleEndpoint };
        browser.DefaultRequestHeaders.Add("X-Cairn-Console", "1");
        await SignInAsync(browser, nodes[0]);
        await nodes[1].KillAsync();
        await WaitAsync(nodes[0], "readsFail", missingNodes: 3);
        Assert.Contains("readsFail", await browser.GetStringAsync("/cairn/admin/v1/verdict"), StringComparison.Ordinal);
        await SignInAsync(browser, nodes[0]);
    }

    /// <summary>Checks all advice by code and urgency, so a failing job fails the test.</summary>
    private static void AssertAdvice(VerdictReport verdict, params string[] expected) => Assert.True(
        verdict.Advice.Select(advice => $"{advice.Code} {advice.Urgency}").SequenceEqual(expected),
        $"Expected [{string.Join(", ", expected)}] with the verdict {verdict.Code}, but the advice is:\n"
        + string.Join('\n', verdict.Advice));

    private static async Task SignInAsync(HttpClient browser, ProcessNode node)
    {
        using var document = new StringContent($$"""{"user":"{{node.AccessKey}}","password":"{{node.SecretKey}}"}""");
        using HttpResponseMessage answer = await browser.PostAsync("/cairn/admin/v1/session", document);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private static async Task<VerdictReport> WaitAsync(ProcessNode node, string code, int missingNodes)
    {
        using var client = new AdminClient(
            new S3ClientOptions { Endpoint = node.Endpoint, AccessKey = node.AccessKey, SecretKey = node.SecretKey });
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            VerdictReport verdict = await client.GetVerdictAsync(limit.Token);
            // A node's drives stop answering a moment before the others find the node itself silent, and know since when.
            // The remaining drives compare their journals when a node dies, and are not counted as complete until then.
            bool isSettled = (code == "well" || verdict.Since is not null) && verdict.Advice.All(advice => advice.Code != "healing");
            if (verdict.Code == code && verdict.Missing.Count == missingNodes && (isSettled || code == "readsFail"))
            {
                return verdict;
            }

            // The other nodes find out in another process.
            await Task.Delay(TimeSpan.FromMilliseconds(100), limit.Token);
        }
    }
}
