using System.Text.RegularExpressions;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Two of four nodes lose their drives, and the operator runs the command that the log names.</summary>
[Nodes(4)]
[Trait("suite", "system")]
public sealed partial class ReformTests
{
    [Fact]
    public async Task Store_takes_writes_again_with_all_its_data_and_refuses_the_old_drives()
    {
        await using ProcessCluster cluster = ProcessCluster.Prepare(4, drivesPerNode: 1, _ => ProcessNodeOptions.ShortWaits);
        await cluster.StartAsync();
        ProcessNode[] nodes = [.. cluster.Nodes];
        var objects = new StoredObjects(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("old", 1);
        await Task.WhenAll(nodes.Select(Healing.WaitAsync));
        await Task.WhenAll(nodes.Select(node => node.StopAsync()));
        string original = DriveSurgery.TakeSnapshot(nodes[3], 0);

        Array.ForEach(nodes[..2], node => node.Launch());
        await Eventually.HoldsAsync(() => Remedy().IsMatch(nodes[0].Log));
        string[] command = Remedy().Match(nodes[0].Log).Groups[1].Value.Split(' ');
        Dictionary<string, string> secret = new() { ["CAIRN_CLUSTER_SECRET"] = "a secret of system tests" };
        ForeignProgram cairn = new(CairnExecutable.FilePath, nodes[0].HomeFolder, secret);
        await AwaitOutputAsync([.. command, "--yes"], output => output.Contains("Too few nodes", StringComparison.Ordinal));

        foreach (ProcessNode node in nodes[2..])
        {
            DriveSurgery.Destroy(node, 0);
            DriveSurgery.Replace(node, 0);
            node.Launch();
        }

        await AwaitOutputAsync(command, output => output.Split("  drive ").Length == 3);
        await cairn.CallAsync([.. command, "--yes"]);
        foreach (ProcessNode node in nodes)
        {
            await Eventually.HoldsAsync(node.IsReadyAsync);
            await Healing.WaitAsync(node);
        }

        await objects.WriteAsync("new", 1);
        await objects.VerifyAsync();

        await nodes[3].KillAsync();
        DriveSurgery.Destroy(nodes[3], 0);
        Directory.Move(original, nodes[3].DriveFolders[0]);
        nodes[3].Launch();
        await Eventually.HoldsAsync(() => !nodes[3].IsRunning && nodes[3].CountInLog("was retired") > 0);

        Task AwaitOutputAsync(string[] arguments, Func<string, bool> holds) =>
            Eventually.HoldsAsync(async () => holds((await cairn.RunAsync(arguments)).Output));
    }

    [GeneratedRegex(@"Run: cairn (cluster reform --node [\d.:]+)")]
    private static partial Regex Remedy();
}
