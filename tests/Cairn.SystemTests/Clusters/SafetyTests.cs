using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>A cluster is put into states in which all of its nodes run, and every node must report the same danger.</summary>
[Nodes(4)]
[Trait("suite", "system")]
public sealed class SafetyTests
{
    [Fact]
    public async Task Frozen_drive_of_an_idle_cluster_is_reported_by_every_node()
    {
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 4, drivesPerNode: 1);
        string folder = cluster.Nodes[0].DriveFolders[0];
        await using LoopDrive drive = await LoopDrive.MountAsync(folder, 2L << 30);
        try
        {
            await cluster.StartAsync();
            await WaitForAllAsync(cluster, verdict => verdict.Code == "well");

            await drive.FreezeAsync();
            await WaitForAllAsync(cluster, verdict =>
                verdict is { Code: "writesAtRisk", Safety: { Reads.Nodes: 1, Writes.Nodes: 0 } }
                && verdict.Advice.Any(advice =>
                    advice.Code == "driveFailing" && advice.Subject.EndsWith(folder, StringComparison.Ordinal)));

            await drive.ThawAsync();
            await WaitForAllAsync(cluster, verdict => verdict is { Code: "well", Safety.Reads.Nodes: 2 });
        }
        finally
        {
            // A process that waits for a frozen file system cannot end, and a file system that is in use cannot be unmounted.
            await drive.ThawAsync();
            await cluster.Nodes[0].KillAsync();
        }
    }

    [Fact]
    public async Task Three_of_four_nodes_in_one_zone_are_reported_by_the_plan_the_verdict_and_the_doctor()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 1);
        using AdminClient admin = new(cluster.Endpoints[0].ToOptions());
        string[] names = [.. (await admin.GetLayoutAsync(default)).Drives.Select(drive => drive.Node)];
        LayoutChangeRequest lopsided = new() { Zones = names.ToDictionary(name => name, name => name == names[3] ? "west" : "east") };
        string? warning = (await admin.PlanLayoutAsync(lopsided, default)).Warning;
        Assert.StartsWith("Losing the zone east loses data", warning, StringComparison.Ordinal);

        await admin.ApplyLayoutAsync(lopsided, default);
        await WaitForAllAsync(cluster, verdict => verdict is { Code: "noRedundancy", Safety: { Zones: 2, Reads: { Nodes: 2, Zones: 0 } } });
        DoctorReport doctor = await admin.GetDoctorAsync(default);
        Assert.Contains(doctor.Checks.Single(check => check.Name == "safety").Findings, finding => finding.Message == warning);
    }

    private static Task WaitForAllAsync(ProcessCluster cluster, Func<VerdictReport, bool> holds) => Eventually.HoldsAsync(async () =>
    {
        VerdictReport[] verdicts = await Task.WhenAll(cluster.Endpoints.Select(async endpoint =>
        {
            using AdminClient admin = new(endpoint.ToOptions());
            return await admin.GetVerdictAsync(default);
        }));
        return verdicts.All(holds);
    });
}
