namespace Cairn.Client.Admin;

/// <summary>The measured links between all nodes, and the outliers among them.</summary>
/// <param name="Summary">The result in sentences. It names the worst outlier, and mentions what was not measured.</param>
/// <param name="Outliers">The slow nodes and then the slow links, each with the worst first.</param>
/// <param name="Links">One entry for each ordered pair of nodes. A single node has none.</param>
/// <param name="Unmeasured">The nodes that did not take part until the end, each with unreachable, older or busy.</param>
/// <param name="AsOf">The time at which the measurement ended.</param>
public sealed record NetworkReport(
    string Summary,
    IReadOnlyList<NetworkOutlier> Outliers,
    IReadOnlyList<NetworkLink> Links,
    IReadOnlyDictionary<string, string> Unmeasured,
    DateTimeOffset AsOf);
