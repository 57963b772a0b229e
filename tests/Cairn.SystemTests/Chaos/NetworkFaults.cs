namespace Cairn.SystemTests.Chaos;

/// <summary>Faults of the links between nodes. The clients always reach every node.</summary>
/// <remarks>If two faults cut the same link, the fault that ends first restores it.</remarks>
internal static class NetworkFaults
{
    public static async Task CutNodeAsync(ChaosStrike strike)
    {
        Link[] links = BothWays([strike.Victim], strike.Others);
        Cut(strike, links);
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        Restore(strike, links);
    }

    public static async Task CutOneWayAsync(ChaosStrike strike)
    {
        Link[] links = OneWay([strike.Victim], strike.Others);
        Cut(strike, links);
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
        Restore(strike, links);
    }

    public static async Task CutLinkAsync(ChaosStrike strike)
    {
        Link[] links = BothWays([strike.Victim], [strike.Pick(strike.Others)]);
        Cut(strike, links);
        await strike.HoldAsync();
        Restore(strike, links);
    }

    public static async Task CutHalvesAsync(ChaosStrike strike)
    {
        ChaosNode[] half = [strike.Victim, strike.Pick(strike.Others)];
        Link[] links = BothWays(half, [.. strike.Cluster.Nodes.Except(half)]);
        Cut(strike, links);
        await strike.ExpectReportAsync(strike.Cluster.Nodes);
        await strike.HoldAloneAsync();
        Restore(strike, links);
    }

    public static async Task SlowDownAsync(ChaosStrike strike)
    {
        strike.Cluster.Network.SlowDown(strike.Victim.Index);
        await strike.HoldAsync();
        strike.Cluster.Network.SpeedUp(strike.Victim.Index);
    }

    public static async Task DropPacketsAsync(ChaosStrike strike)
    {
        strike.Cluster.Network.DropPackets(strike.Victim.Index, percent: strike.Random.Next(5, 35));
        await strike.HoldAsync();
        strike.Cluster.Network.DeliverPackets(strike.Victim.Index);
    }

    private static Link[] OneWay(ChaosNode[] senders, ChaosNode[] receivers) =>
        [.. from sender in senders from receiver in receivers select new Link(sender.Index, receiver.Index)];

    private static Link[] BothWays(ChaosNode[] side, ChaosNode[] otherSide) =>
        [.. OneWay(side, otherSide), .. OneWay(otherSide, side)];

    private static void Cut(ChaosStrike strike, Link[] links) =>
        Array.ForEach(links, link => strike.Cluster.Network.Cut(link.From, link.To));

    private static void Restore(ChaosStrike strike, Link[] links) =>
        Array.ForEach(links, link => strike.Cluster.Network.Mend(link.From, link.To));

    private sealed record Link(int From, int To);
}
