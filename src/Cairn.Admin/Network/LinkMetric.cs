using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Admin.Network;

/// <summary>A quantity by which links are compared.</summary>
/// <param name="Name">The name in the admin API.</param>
/// <param name="GetCost">Returns a positive value for a measured link, which is higher for a slower link.</param>
/// <param name="MinExcess">The smallest difference in cost that matters.</param>
/// <param name="Describe">Describes a cost, and the cost of comparable links.</param>
internal sealed record LinkMetric(string Name, Func<NetworkLink, double> GetCost, double MinExcess, Func<double, double, string> Describe)
{
    /// <summary>Healthy links differ by less than this factor, and successive speeds of Ethernet by more.</summary>
    private const double SlowFactor = 2;

    private const double MiB = 1 << 20;

    /// <summary>The cost is the round trip in milliseconds. Scheduling alone causes differences of up to one.</summary>
    public static LinkMetric Latency { get; } = new(
        "latency",
        link => Math.Max(link.RoundTripMs ?? 0, 0.001),
        MinExcess: 1,
        (cost, usual) => string.Create(
            CultureInfo.InvariantCulture, $"a round trip takes {cost:F1} ms, against {usual:F1} ms on comparable links"));

    /// <summary>The cost is the time for one MiB, in seconds.</summary>
    public static LinkMetric Throughput { get; } = new(
        "throughput",
        link => MiB / Math.Max(link.BytesPerSecond ?? 0, 1),
        MinExcess: 0,
        (cost, usual) => string.Create(
            CultureInfo.InvariantCulture, $"the throughput is {1 / cost:F1} MiB/s, against {1 / usual:F1} MiB/s on comparable links"));

    public bool IsSlow(double cost, double usual) => cost > usual * SlowFactor && cost - usual >= MinExcess;
}
