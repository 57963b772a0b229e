namespace Cairn.Client.Admin.Sites;

/// <summary>How long changes took to be durable at another site, over the last five minutes.</summary>
public sealed record LagReport(double AverageMs, double MaxMs, double P95Ms);
