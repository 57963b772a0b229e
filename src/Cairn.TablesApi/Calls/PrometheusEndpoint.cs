using Cairn.TablesApi.Metrics;
using Cairn.Telemetry.Metrics;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Calls;

/// <summary>The port for Prometheus. It asks for no key and serves nothing else.</summary>
internal sealed class PrometheusEndpoint(TableCalls calls)
{
    public async Task HandleAsync(HttpContext context)
    {
        if (context.Request.Path != "/metrics")
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync("The metrics of Cairn's tables are at /metrics.\n");
            return;
        }

        MetricText text = new();
        foreach (Series series in calls.Metrics.All)
        {
            series.Write(text);
        }

        bool isHealthy = await calls.Health.FindProblemAsync() is null;
        (int, int)? nodes = isHealthy ? await calls.Health.CountNodesAsync() : null;
        foreach ((MetricFamily family, double? value) in calls.Metrics.ReadGauges(calls.Service.Backlog, isHealthy, nodes))
        {
            text.Write(family, value);
        }

        context.Response.ContentType = MetricText.ContentType;
        await context.Response.WriteAsync(text.ToString());
    }
}
