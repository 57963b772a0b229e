namespace Cairn.Admin.Network;

/// <summary>One direction of a link that is slow by one metric.</summary>
/// <param name="From">The sending node.</param>
/// <param name="To">The receiving node.</param>
/// <param name="Metric">The metric by which the link is slow.</param>
/// <param name="Cost">The link's cost in that metric.</param>
/// <param name="UsualCost">The cost of comparable links.</param>
internal sealed record SlowLink(string From, string To, LinkMetric Metric, double Cost, double UsualCost)
{
    public double Factor => Cost / UsualCost;

    public string Describe() => Metric.Describe(Cost, UsualCost);
}
