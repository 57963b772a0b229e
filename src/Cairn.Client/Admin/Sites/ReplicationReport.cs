namespace Cairn.Client.Admin.Sites;

/// <summary>What this site sends to the others. Counts are those of the node that answers, since its start.</summary>
/// <param name="Mode">As FederationStatus.ReplicationMode.</param>
/// <param name="Factor">As FederationStatus.ReplicationFactor.</param>
/// <param name="Lag">Towards all destinations.</param>
/// <param name="Bandwidth">Towards all destinations.</param>
/// <param name="Conflicts">Found at this site.</param>
/// <param name="Destinations">The other sites.</param>
public sealed record ReplicationReport(
    string Mode,
    int Factor, LagReport Lag, BandwidthReport Bandwidth, ConflictCounts Conflicts, IReadOnlyList<DestinationReport> Destinations)
{
    public long EventsReplicated => Destinations.Sum(destination => destination.EventsReplicated);

    public long EventsPending => Destinations.Sum(destination => destination.Pending ?? 0);

    public long BytesReplicated => Destinations.Sum(destination => destination.BytesSent);
}
