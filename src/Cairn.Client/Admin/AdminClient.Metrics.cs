using System.Globalization;

namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Metrics of the recent past.</summary>
    /// <param name="last">How far to look back from the node's present time.</param>
    /// <param name="node">Null: all nodes together.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public Task<MetricHistory> GetMetricHistoryAsync(TimeSpan last, string? node, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.Metrics)
            .With("from", (-(long)last.TotalSeconds).ToString(CultureInfo.InvariantCulture))
            .With("node", node),
        AdminJson.Default.MetricHistory,
        cancellationToken);
}
