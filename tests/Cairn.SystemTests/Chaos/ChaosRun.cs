using System.Diagnostics;
using Amazon.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>Real processes under faults: no response may contradict another, and the verdict must be true.</summary>
/// <remarks>
/// Failure: the history and the nodes' logs are kept in artifacts/system-tests.
/// See: docs/internals/testing.md, which lists the faults and the variables.
/// </remarks>
/// <param name="weight">Selects the faults of this run. Light faults also accompany the others.</param>
internal sealed class ChaosRun(FaultWeight weight)
{
    private const int Clients = 6;

    // Two shards of data and two of parity; a pack is emptied when half of it is of no use; logs and an index.
    private const int Redundancy = 2;
    private const int MostWaste = 2;
    private const int EmptyMiB = 32;

    private readonly ChaosOptions _options = ChaosOptions.Read();
    private readonly ChaosHistory _history = new();
    private readonly ChaosContents _contents = new();

    public async Task RunAsync()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        Assert.SkipUnless(_options.Faults.Any(fault => fault.Weight == weight), "No such fault is selected.");
        _history.Remark($"Seed {_options.Seed}");
        bool hasOwnClocks = _options.Faults.Any(fault => fault.Weight == weight && fault.IsNamed("clock"));
        await using ChaosCluster cluster = await ChaosCluster.LaunchAsync(hasOwnClocks);
        var verdicts = new ChaosVerdicts(cluster, _history);
        try
        {
            await verdicts.ExpectCalmAsync();
            TimeSpan length = await RunUnderFaultsAsync(cluster, verdicts);
            AssertInOrder();
            long liveBytes = await AuditAsync(cluster, verdicts);
            AssertInOrder();
            await AssertNothingIsLeftAsync(cluster, liveBytes);
            Assert.True(_history.CountOf("put:ok") > length.TotalSeconds, "The load hardly ran.");
        }
        catch (Exception)
        {
            KeepEvidence(cluster);
            throw;
        }
        finally
        {
            _history.Remark(_history.Summary);
        }
    }

    /// <returns>How long the load ran.</returns>
    private async Task<TimeSpan> RunUnderFaultsAsync(ChaosCluster cluster, ChaosVerdicts verdicts)
    {
        using (AmazonS3Client first = S3Clients.Create(TestEndpoint.Of(cluster.Nodes[0].Process), retries: 3))
        {
            await first.PutBucketAsync(ChaosClient.Bucket);
        }

        var clock = Stopwatch.StartNew();
        using var stop = new CancellationTokenSource();
        var nemesis = new ChaosNemesis(cluster, verdicts, _history, _options.Faults, _options.Seed);
        List<Task> tasks = [nemesis.RunAsync(weight, _options.MinLength, stop.Token)];
        for (int number = 1; number <= Clients; number++)
        {
            tasks.Add(CreateClient(cluster, $"client {number}", number).RunAsync(_options.MaxPauseMs, stop.Token));
        }

        // A client ends early only with a violation, which then is the failure that WhenAll reports.
        await Task.WhenAny(tasks);
        await stop.CancelAsync();
        await Task.WhenAll(tasks);
        return clock.Elapsed;
    }

    /// <returns>The total size of the objects in bytes.</returns>
    private async Task<long> AuditAsync(ChaosCluster cluster, ChaosVerdicts verdicts)
    {
        ChaosClient auditor = CreateClient(cluster, "auditor", 0);
        await auditor.AbortAllAsync();
        await verdicts.ExpectCalmAsync();

        // The margin is tried first, because a read repairs what it finds missing.
        await new ChaosMargin(cluster, verdicts, auditor, _history).TryAsync(new Random(_options.Seed));
        long liveBytes = 0;
        foreach (ChaosNode node in cluster.Nodes)
        {
            liveBytes = await auditor.AuditAsync(node.Index, "of a healthy store");
        }

        return liveBytes;
    }

    private ChaosClient CreateClient(ChaosCluster cluster, string name, int number) =>
        new(name, _options.Seed + number, [.. cluster.Nodes.Select(node => node.Process)], _contents, _history);

    private void AssertInOrder()
    {
        if (_history.FindViolation() is { } violation)
        {
            throw new ChaosViolationException(violation);
        }
    }

    /// <summary>Replaced, deleted and aborted data must free its space, or the drives of a long run fill up.</summary>
    private async Task AssertNothingIsLeftAsync(ChaosCluster cluster, long liveBytes)
    {
        foreach (ChaosNode node in cluster.Nodes)
        {
            Assert.Equal(0, await node.Process.StopAsync());
            await node.CallAsync(["inspect", .. node.Drives.Select(drive => drive.Folder)]);
        }

        long[][] space = cluster.MeasureSpace();
        long live = liveBytes >> 20;
        string sizes = string.Join("; ", space.Select(node => string.Join(' ', node)));
        string report = $"{live} MiB of objects on drives with {sizes} MiB";
        _history.Remark(report);
        long used = space.Sum(node => node.Sum());
        int drives = space.Sum(node => node.Length);
        Assert.True(used < (live * Redundancy * MostWaste) + (drives * EmptyMiB), report);
    }

    private void KeepEvidence(ChaosCluster cluster)
    {
        string folder = Directory.CreateDirectory(Path.Combine(RepositoryFolder.Artifacts, "system-tests")).FullName;
        string path = Path.Combine(folder, $"chaos-{_options.Seed}.txt");
        _history.Save(path);
        foreach (ChaosNode node in cluster.Nodes)
        {
            node.Process.KeepLog($"chaos-{_options.Seed}-node{node.Index + 1}");
        }

        _history.Remark($"The history is in {path}");
    }
}
