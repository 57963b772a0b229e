namespace Cairn.Client.Admin;

/// <summary>One direction of the link between two nodes.</summary>
/// <param name="From">The node that sent the data.</param>
/// <param name="To">The node that received the data.</param>
/// <param name="RoundTripMs">The median time of a small call. It is null if the link was not measured.</param>
/// <param name="BytesPerSecond">The throughput. It is null if the link was not measured.</param>
public sealed record NetworkLink(string From, string To, double? RoundTripMs, long? BytesPerSecond)
{
    /// <summary>The reason why the link was not measured: unreachable, older or busy. It is null for a measured link.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether the latency or the throughput is much worse than that of comparable links.</summary>
    public bool IsSlow { get; init; }
}
