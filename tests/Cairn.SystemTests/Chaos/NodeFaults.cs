using System.Net;
using System.Net.Sockets;

namespace Cairn.SystemTests.Chaos;

/// <summary>Faults of a node's process and machine.</summary>
internal static class NodeFaults
{
    private const int FloodConnections = ChaosNode.OpenFileLimit * 3 / 2;

    private static readonly TimeSpan FloodLength = TimeSpan.FromSeconds(10);

    public static async Task KillAsync(ChaosStrike strike)
    {
        await strike.Victim.KillAsync();
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        strike.Victim.Launch();
    }

    public static async Task FreezeAsync(ChaosStrike strike)
    {
        strike.Victim.Process.Freeze();
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        strike.Victim.Process.Thaw();
    }

    /// <summary>Opens more idle connections than the node may open files. It may refuse or close any of them.</summary>
    public static async Task FloodAsync(ChaosStrike strike)
    {
        IPEndPoint address = IPEndPoint.Parse(strike.Victim.Name);
        using var over = new CancellationTokenSource();
        Task[] connections = [.. Enumerable.Range(0, FloodConnections).Select(_ => IdleAsync(address, over.Token))];
        try
        {
            await Task.Delay(FloodLength);
            await strike.HoldAsync();
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(connections);
        }
    }

    /// <summary>The offsets lie on both sides of the five minutes at which a node stops being ready.</summary>
    public static async Task ShiftClockByMinutesAsync(ChaosStrike strike)
    {
        strike.Victim.SetClock(TimeSpan.FromMinutes(strike.Pick([-12, -3, 3, 12])));
        await strike.HoldAsync();
        strike.Victim.SetClock(TimeSpan.Zero);
    }

    public static async Task ShiftClockByDaysAsync(ChaosStrike strike)
    {
        strike.Victim.SetClock(TimeSpan.FromDays(strike.Random.Next(2, 40)));

        // The victim is no witness, because it rejects the time in the signature of the request.
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        strike.Victim.SetClock(TimeSpan.Zero);
    }

    public static async Task CutPowerOfNodeAsync(ChaosStrike strike)
    {
        await CutPowerAsync([strike.Victim]);
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        await RestorePowerAsync(strike.Victim);
    }

    public static async Task CutPowerOfAllAsync(ChaosStrike strike)
    {
        await CutPowerAsync(strike.Cluster.Nodes);
        await Task.WhenAll(strike.Cluster.Nodes.Select(RestorePowerAsync));
    }

    private static async Task CutPowerAsync(IReadOnlyList<ChaosNode> nodes)
    {
        // The processes stop first, so that none of them can react to the failure of a drive or of another node.
        foreach (ChaosNode node in nodes)
        {
            node.AssertAlive();
            node.Process.Freeze();
        }

        foreach (ChaosDrive drive in nodes.SelectMany(node => node.Drives))
        {
            drive.Device.CutPower();
        }

        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
    }

    private static async Task RestorePowerAsync(ChaosNode node)
    {
        await Task.WhenAll(node.Drives.Select(drive => drive.Device.RestorePowerAsync()));
        node.Launch();
    }

    private static async Task IdleAsync(IPEndPoint address, CancellationToken over)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, over);
            await Task.Delay(Timeout.Infinite, over);
        }
        catch (Exception ended) when (ended is SocketException or OperationCanceledException)
        {
            // The node refused the connection, or the flood is over.
        }
    }
}
