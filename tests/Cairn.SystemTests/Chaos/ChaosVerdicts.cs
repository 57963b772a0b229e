using System.Diagnostics;
using Cairn.Client.Admin;

namespace Cairn.SystemTests.Chaos;

/// <summary>Checks that the nodes agree on a verdict that fits the state of the cluster.</summary>
/// <remarks>
/// Nodes learn of a change at different times, so each check waits for one round in which all responses fit. It does
/// not check what a node says before that round.
/// </remarks>
internal sealed class ChaosVerdicts(ChaosCluster cluster, ChaosHistory history)
{
    private const string Well = "well";

    // A drive that crawls repeatedly is quarantined for up to ten minutes, and is healed only afterward.
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromMinutes(12);
    private static readonly TimeSpan ReportLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RemarkInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly HttpClient Probe = new();

    /// <summary>Waits until nothing is left to heal or to move, and every node calls the store healthy.</summary>
    public Task ExpectCalmAsync() => ExpectAsync(
        "all nodes call the store healthy", cluster.Nodes, ReadCalmAsync, code => code == Well, RecoveryLimit);

    /// <summary>Waits until the witnesses give the same verdict, which must not be the healthy one.</summary>
    public Task ExpectReportAsync(string fault, IReadOnlyList<ChaosNode> witnesses) => ExpectAsync(
        $"the nodes report {fault} with one code", witnesses, ReadCodeAsync, code => code != Well, ReportLimit);

    private async Task ExpectAsync(
        string goal,
        IReadOnlyList<ChaosNode> nodes,
        Func<ChaosNode, CancellationToken, Task<Response>> read,
        Func<string, bool> fits,
        TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        TimeSpan nextRemark = RemarkInterval;
        while (true)
        {
            foreach (ChaosNode node in cluster.Nodes)
            {
                node.AssertAlive();
            }

            Response[] responses = await Task.WhenAll(nodes.Select(node => AskAsync(node, read)));
            string?[] codes = [.. responses.Select(response => response.Code).Distinct()];
            if (codes is [{ } code] && fits(code))
            {
                history.Remark($"After {clock.Elapsed.TotalSeconds:F1} s, {goal}: {code}");
                return;
            }

            IEnumerable<string> lines = nodes.Zip(responses, (node, said) => $"\n{node}: {said.Code} {said.Detail}");
            string details = string.Concat(lines);
            if (clock.Elapsed > limit)
            {
                throw new ChaosViolationException($"Expected within {limit} that {goal}:{details}");
            }

            if (clock.Elapsed > nextRemark)
            {
                history.Remark($"Still waiting until {goal}:{details}");
                nextRemark += RemarkInterval;
            }

            await Task.Delay(PollInterval);
        }
    }

    private static async Task<Response> AskAsync(
        ChaosNode node, Func<ChaosNode, CancellationToken, Task<Response>> read)
    {
        using var limit = new CancellationTokenSource(RequestLimit);
        try
        {
            return await read(node, limit.Token);
        }
        catch (Exception failure) when (
            failure is AdminException or HttpRequestException or IOException or OperationCanceledException)
        {
            return new Response(null, failure.Message);
        }
    }

    private static async Task<Response> ReadCodeAsync(ChaosNode node, CancellationToken cancellationToken)
    {
        VerdictReport verdict = await node.Admin.GetVerdictAsync(cancellationToken);
        IEnumerable<string> advice = verdict.Advice.Select(item => $"[{item.Subject}: {item.Message}]");
        return new Response(verdict.Code, string.Join(' ', advice));
    }

    private static async Task<Response> ReadCalmAsync(ChaosNode node, CancellationToken cancellationToken)
    {
        foreach (string path in (string[])["/health/ready", "/health/whole"])
        {
            var address = new Uri(node.Process.Endpoint, path);
            using HttpResponseMessage health = await Probe.GetAsync(address, cancellationToken);
            if (!health.IsSuccessStatusCode)
            {
                return new Response(null, $"{path}: {await health.Content.ReadAsStringAsync(cancellationToken)}");
            }
        }

        LayoutReport layout = await node.Admin.GetLayoutAsync(cancellationToken);
        if (layout.State != "at rest")
        {
            return new Response(null, $"The layout is {layout.State}, and {layout.Waiting} moves are waiting.");
        }

        return await ReadCodeAsync(node, cancellationToken);
    }

    /// <summary>The code of a node's verdict, or null if the node gave none. The detail says why.</summary>
    private sealed record Response(string? Code, string Detail);
}
