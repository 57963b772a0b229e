using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>Changes of the layout, which an administrator makes while the clients work.</summary>
/// <remarks>Invariants: every node keeps an active drive, so that each node can hold one shard.</remarks>
internal static class LayoutChanges
{
    /// <summary>Changes a drive's weight. A node's weight would move nothing: each node holds one shard.</summary>
    public static async Task ChangeWeightAsync(ChaosStrike strike)
    {
        await EnsureTwoDrivesAsync(strike);
        string id = strike.Pick(strike.Victim.ActiveDrives).ReadId();
        LayoutReport layout = await strike.Victim.Admin.GetLayoutAsync(default);
        int weight = layout.Drives.Single(drive => drive.Id == id).Weight == 1 ? 2 : 1;
        await ApplyAsync(strike, new LayoutChangeRequest { Weights = new Dictionary<string, int> { [id] = weight } });
        await strike.HoldAsync();
    }

    public static async Task DrainDriveAsync(ChaosStrike strike)
    {
        await EnsureTwoDrivesAsync(strike);
        await DrainAsync(strike);
        await strike.HoldAsync();
    }

    public static async Task AddDriveAsync(ChaosStrike strike)
    {
        if (strike.Victim.ActiveDrives.Length == ChaosNode.MaxDrives)
        {
            await DrainAsync(strike);
            await strike.Verdicts.ExpectCalmAsync();
        }

        await AddAsync(strike);
        await strike.HoldAsync();
    }

    private static async Task EnsureTwoDrivesAsync(ChaosStrike strike)
    {
        if (strike.Victim.ActiveDrives.Length < 2)
        {
            await AddAsync(strike);
            await strike.Verdicts.ExpectCalmAsync();
        }
    }

    private static async Task DrainAsync(ChaosStrike strike)
    {
        ChaosDrive drive = strike.Pick(strike.Victim.ActiveDrives);
        await ApplyAsync(strike, new LayoutChangeRequest { Drain = [drive.ReadId()] });
        drive.IsActive = false;
    }

    /// <summary>Adds a drained drive after wiping it, or a new drive if the node has no drained one.</summary>
    private static async Task AddAsync(ChaosStrike strike)
    {
        ChaosNode node = strike.Victim;
        await node.KillAsync();
        ChaosDrive? drive = node.Drives.FirstOrDefault(mounted => !mounted.IsActive);
        if (drive is null)
        {
            drive = await node.MountDriveAsync();
            node.Process.DriveArguments = [.. node.Process.DriveArguments, node.EndpointOf(drive)];
        }
        else
        {
            await drive.WipeAsync();
        }

        node.Launch();
        AdminClient admin = strike.Pick(strike.Others).Admin;
        await Eventually.HoldsAsync(async () =>
        {
            node.AssertAlive();
            LayoutReport layout = await admin.GetLayoutAsync(default);
            return layout.Candidates.Any(candidate => candidate.Node == node.Name);
        });
        await admin.ApplyLayoutAsync(new LayoutChangeRequest { Add = [node.Name] }, default);
        drive.IsActive = true;
    }

    private static async Task ApplyAsync(ChaosStrike strike, LayoutChangeRequest change) =>
        await strike.Pick(strike.Cluster.Nodes).Admin.ApplyLayoutAsync(change, default);
}
