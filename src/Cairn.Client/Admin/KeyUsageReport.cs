namespace Cairn.Client.Admin;

/// <summary>When access keys last signed a request. Nodes keep this in memory only.</summary>
/// <param name="LastUsed">By access key, to about a second. A key without a known use is absent.</param>
/// <param name="Since">From then on every node that answered knows all uses. Earlier ones may be forgotten.</param>
/// <param name="IsComplete">All nodes answered.</param>
/// <param name="Missing">The nodes that did not; only the store's own account is told their names.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record KeyUsageReport(
    IReadOnlyDictionary<string, DateTimeOffset> LastUsed,
    DateTimeOffset Since,
    bool IsComplete,
    IReadOnlyList<string> Missing,
    DateTimeOffset AsOf);
