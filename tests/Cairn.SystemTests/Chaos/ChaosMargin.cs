using System.Text.Json;

namespace Cairn.SystemTests.Chaos;

/// <summary>Kills as many nodes as the verdict says that writes and reads survive, and then writes and reads.</summary>
/// <remarks>
/// Every node is a survivor in at least one trial, because data that a node lacks is missed only while that node is
/// needed. The margins of drives and zones are not tried.
/// </remarks>
internal sealed class ChaosMargin(
    ChaosCluster cluster, ChaosVerdicts verdicts, ChaosClient auditor, ChaosHistory history)
{
    public async Task TryAsync(Random random)
    {
        ChaosNode[] nodes = [.. cluster.Nodes];
        random.Shuffle(nodes);
        (int reads, int writes) = await ReadClaimAsync(nodes[0]);
        history.Remark($"The verdict claims a margin of {reads} nodes for reads and of {writes} for writes.");

        // A healthy cluster that claimed no margin would pass without a trial.
        Assert.InRange(writes, 1, reads);
        Assert.InRange(reads, 1, nodes.Length - 1);
        int survivorCount = nodes.Length - reads;
        for (int first = 0; first < nodes.Length; first += survivorCount)
        {
            ChaosNode[] order = [.. nodes[first..], .. nodes[..first]];
            await TryWithoutAsync(order[survivorCount..], order[..survivorCount], writes);
        }
    }

    private async Task TryWithoutAsync(ChaosNode[] victims, ChaosNode[] survivors, int writeMargin)
    {
        await KillAsync(victims[..writeMargin], survivors);
        await auditor.AuditWritesAsync(survivors[0].Index, Describe(victims[..writeMargin]));
        await KillAsync(victims[writeMargin..], survivors);
        await auditor.AuditAsync(survivors[0].Index, Describe(victims));
        history.Remark($"Everything was read {Describe(victims)}.");
        Array.ForEach(victims, victim => victim.Launch());
        await verdicts.ExpectCalmAsync();
    }

    private async Task KillAsync(ChaosNode[] victims, ChaosNode[] survivors)
    {
        await Task.WhenAll(victims.Select(victim => victim.KillAsync()));
        await verdicts.ExpectReportAsync("the killed nodes", survivors);
    }

    private static async Task<(int Reads, int Writes)> ReadClaimAsync(ChaosNode node)
    {
        string endpoint = node.Process.Endpoint.ToString();
        string json = (await node.CallAsync("admin", "verdict", "--json", "--endpoint", endpoint)).Output;
        using JsonDocument verdict = JsonDocument.Parse(json);
        JsonElement safety = verdict.RootElement.GetProperty("safety");
        int reads = safety.GetProperty("reads").GetProperty("nodes").GetInt32();
        int writes = safety.GetProperty("writes").GetProperty("nodes").GetInt32();
        return (reads, writes);
    }

    private static string Describe(IEnumerable<ChaosNode> victims) => "without " + string.Join(" and ", victims);
}
