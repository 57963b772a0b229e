using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;
using Cairn.Client.Admin;
using Cairn.Client.Admin.Sites;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Sites;

/// <summary>Three real sites under cuts, narrow lines, stops and kills, with a bucket in each mode.</summary>
/// <remarks>
/// Each key has one client, which works at any site and leaves the key for good after a few steps. So every key is a history of its
/// own whose end can be judged. CAIRN_CHAOS_MINUTES sets the length.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class SiteChaosTests
{
    private static readonly string[] Modes = ["async", "quorum", "sync"];

    private readonly ConcurrentBag<(string Mode, string Key, List<Step> Steps)> _keys = [];

    private enum Outcome
    {
        Done,
        Refused,
        Unknown,
    }

    [Fact]
    public async Task Sites_end_up_equal_and_every_key_ends_as_its_history_allows()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        int minutes = int.Parse(Environment.GetEnvironmentVariable("CAIRN_CHAOS_MINUTES") ?? "1", CultureInfo.InvariantCulture);
        await using var deployment = GatewayDeployment.Prepare();
        await deployment.StartAsync();
        ProcessNode[] nodes = deployment.Nodes;
        using AmazonS3Client first = S3Clients.Create(TestEndpoint.Of(nodes[0]), retries: 5);
        using AdminClient admin = SiteProcesses.Administer(nodes[0]);
        foreach (string mode in Modes)
        {
            await first.PutBucketAsync(mode);
            await admin.SetSiteRulesAsync(mode, $$"""{"mode": "{{mode}}"}""", default);
        }

        await Task.WhenAll(nodes.Select(AwaitRulesAsync));
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(minutes));
        Task<int> faults = BreakAsync(deployment, stop.Token);
        Task work = Task.WhenAll(Enumerable.Range(0, 6).Select(client => WorkAsync(nodes, client, stop.Token)));
        await Task.WhenAny(faults, work);
        await stop.CancelAsync();
        await work;
        foreach (ProcessNode ended in nodes.Where(node => !node.IsRunning && faults.IsFaulted))
        {
            Assert.Fail($"A node has ended with code {await ended.WaitForExitAsync()}:\n{ended.LogTail}\n{faults.Exception}");
        }

        await faults;
        await Task.WhenAll(nodes.Select(node => SiteProcesses.AwaitHealthyAsync(node, nodes.Length)));
        await SiteProcesses.AwaitEqualAsync(nodes);

        HashSet<string> logged = [.. (await Task.WhenAll(nodes.Select(ListConflictsAsync))).SelectMany(etags => etags)];
        foreach ((string mode, string key, List<Step> steps) in _keys)
        {
            string? shown = await first.ReadAsync(mode, key);
            Assert.True(Allows(mode, steps, shown, logged), $"{mode}/{key} ends as {shown?[..32]} after:\n{string.Join('\n', steps)}");
        }

        var counts =
            _keys.SelectMany(key => key.Steps, (key, step) => $"{key.Mode} {step.Outcome}").CountBy(kind => kind).OrderBy(kind => kind.Key);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{minutes} min, {await faults} faults, {_keys.Count} keys, {logged.Count} conflicts: {string.Join(", ", counts)}");
        Assert.All(Modes, mode => Assert.Contains(counts, kind => kind.Key == $"{mode} Done"));
    }

    private static bool Allows(string mode, List<Step> steps, string? shown, HashSet<string> logged)
    {
        // A step with an unknown outcome may arrive at any time. In async mode so may any, unless its own site has replaced it.
        Step[] made = [.. steps.Where(step => step.Outcome != Outcome.Refused)];
        bool IsReplaced(Step step) => made.SkipWhile(other => other != step).Skip(1).Any(later =>
            later.Outcome == Outcome.Done
                && (later.Site == step.Site ? step.Outcome == Outcome.Done : mode != "async" && step.Outcome == Outcome.Done));
        bool mayEndSo = made.Any(step => step.Text == shown && !IsReplaced(step))
            || (shown is null && made.All(step => step.Outcome != Outcome.Done));

        // The last step that may have happened was replaced by none that knew of it.
        return mayEndSo && (made is not [.., { Outcome: Outcome.Done, Text: { } last }] || last == shown || logged.Contains(ETagOf(last)));
    }

#pragma warning disable CA5351 // S3 defines the ETag as an MD5.
    private static string ETagOf(string text) => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(text)));
#pragma warning restore CA5351

    private static async Task AwaitRulesAsync(ProcessNode node)
    {
        using AdminClient admin = SiteProcesses.Administer(node);
        await Eventually.HoldsAsync(async () => (await SiteProcesses.DescribeAsync(node)).Count == Modes.Length
            && (await Task.WhenAll(Modes.Select(mode => admin.GetSiteRulesAsync(mode, default))))
                .All(rules => rules.TryGetProperty("mode", out _)));
    }

    private static async Task<List<string>> ListConflictsAsync(ProcessNode node)
    {
        using AdminClient admin = SiteProcesses.Administer(node);
        List<string> etags = [];
        for (string? from = ""; from is not null;)
        {
            (IReadOnlyList<ConflictReport> page, from) = await admin.ListConflictsAsync("", from, default);
            etags.AddRange(page.Select(conflict => conflict.Kept.Etag));
        }

        return etags;
    }

    private static async Task<int> BreakAsync(GatewayDeployment deployment, CancellationToken stop)
    {
        NodeNetwork network = deployment.Network;
        int faults = 0;
        for (; !stop.IsCancellationRequested; faults++)
        {
            await PauseAsync(6);
            int victim = Random.Shared.Next(3);
            (ProcessNode node, int[] others) = (deployment.Nodes[victim], [(victim + 1) % 3, (victim + 1 + Random.Shared.Next(2)) % 3]);
            (Func<Task> begin, Func<Task> end) = Random.Shared.Next(4) switch
            {
                0 => (node.KillAsync, node.StartAsync),
                1 => (Now(node.Freeze), Now(node.Thaw)),
                2 => (Now(() => network.SlowDown(victim)), Now(() => network.SpeedUp(victim))),
                _ => (Now(() => Array.ForEach(others, to => network.Cut(victim, to))), Now(
                    () => Array.ForEach(others, to => network.Mend(victim, to)))),
            };
            await begin();
            await PauseAsync(20);
            await end();
        }

        return faults;

        static Task PauseAsync(int mostSeconds) => Task.Delay(Random.Shared.Next(mostSeconds * 1000), CancellationToken.None);

        static Func<Task> Now(Action action) => () =>
        {
            action();
            return Task.CompletedTask;
        };
    }

    private async Task WorkAsync(ProcessNode[] nodes, int client, CancellationToken stop)
    {
        string mode = Modes[client % Modes.Length];
        AmazonS3Client[] sites = [.. nodes.Select(node => S3Clients.Create(TestEndpoint.Of(node)))];
        for (int number = 0; !stop.IsCancellationRequested; number++)
        {
            (string key, List<Step> steps) = ($"{client}/{number}", []);
            _keys.Add((mode, key, steps));
            for (int left = Random.Shared.Next(1, 5); left > 0; left--)
            {
                int site = Random.Shared.Next(sites.Length);
                int size = Random.Shared.Next(50) == 0 ? 700_000 : 200;
                string? text = Random.Shared.Next(4) == 0 ? null : $"{Guid.NewGuid():N}".PadRight(size, 'x');
                steps.Add(new Step(steps.Count, site, text, await TryAsync(
                    text is null
                        ? sites[site].DeleteObjectAsync(mode, key, CancellationToken.None)
                        : sites[site].WriteAsync(mode, key, text))));
                await Task.Delay(Random.Shared.Next(300), CancellationToken.None);
            }
        }

        Array.ForEach(sites, site => site.Dispose());
    }

    private static async Task<Outcome> TryAsync(Task request)
    {
        try
        {
            await request;
            return Outcome.Done;
        }
        catch (Exception failure) when (failure is AmazonServiceException or HttpRequestException or IOException or TimeoutException
            or OperationCanceledException or System.Net.Sockets.SocketException)
        {
            return failure.Message.Contains("Nothing was changed", StringComparison.Ordinal) ? Outcome.Refused : Outcome.Unknown;
        }
    }

    /// <summary>A put, or without text a delete.</summary>
    private sealed record Step(int Number, int Site, string? Text, Outcome Outcome)
    {
        public override string ToString() => $"{Text?[..32] ?? "delete"} at node-{Site + 1}: {Outcome}";
    }
}
