using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Metrics;
using Cairn.Telemetry.Metrics;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Calls;

/// <summary>The port for Prometheus. It needs no key, but may hide the names of tables from a request without one.</summary>
internal sealed class PrometheusEndpoint(TableCalls calls)
{
    private volatile bool _isBucketOpen;

    public async Task HandleAsync(HttpContext context)
    {
        if (context.Request.Path != "/metrics")
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync("The metrics of Cairn's tables are at /metrics.\n");
            return;
        }

        bool isHealthy = await calls.Health.FindProblemAsync() is null;
        MetricText text = new();
        bool showsNames = await MaySeeNamesAsync(context, isHealthy);
        foreach (Series series in showsNames ? calls.Metrics.All : calls.Metrics.WithoutTableNames)
        {
            series.Write(text);
        }

        SourceSeries.Write(text, calls.Service.Sources.GetMetrics(), showsNames);
        (int, int)? nodes = isHealthy ? await calls.Health.CountNodesAsync() : null;
        int stuck = calls.Service.Stuck.DistinctBy(table => table.TableId).Count();
        foreach ((MetricFamily family, double? value) in calls.Metrics.ReadGauges(calls.Service.Backlog, isHealthy, nodes, stuck))
        {
            text.Write(family, value);
        }

        context.Response.ContentType = MetricText.ContentType;
        await context.Response.WriteAsync(text.ToString());
    }

    /// <summary>The names are public unless this is a node of a store whose tables bucket is closed.</summary>
    private async Task<bool> MaySeeNamesAsync(HttpContext context, bool isHealthy)
    {
        if (calls.Gate.Users is not { } users)
        {
            return true;
        }

        // A scrape must not wait for drives that are failing, and its labels should not change during an outage.
        if (isHealthy)
        {
            _isBucketOpen = await users.IsBucketOpenAsync(context.RequestAborted);
        }

        if (_isBucketOpen)
        {
            return true;
        }

        try
        {
            await calls.Gate.AdmitAsync(context.Request, Operation.GetMetrics);
            return true;
        }
        catch (Exception failure) when (failure is NotSignedInException or TableException)
        {
            return false;
        }
    }
}
