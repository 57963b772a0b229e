using System.Text.Json;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Federation.Running;
using Cairn.Http.Calls;
using Cairn.Http.Targets;
using Cairn.Objects.Healing;
using Cairn.Objects.Store;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Health;

/// <summary>Says whether the process runs, whether requests are welcome, and whether everything is where it belongs.</summary>
/// <remarks>
/// A store with drives lost serves, but is not whole: /health/ready steers traffic, /health/whole wakes the operator.
/// Only unsigned requests come here: a signed one to the same path, be it by a link, is for the object of that name,
/// because health is a bucket name like any other. The same goes for a host that names a bucket.
/// </remarks>
public sealed class HealthEndpoint(
    ObjectStore store, ClusterSources cluster, ServingState serving, HostStyle hosts, ReadinessCheck readiness, Site? site)
{
    private const string Live = "/health/live";
    private const string Ready = "/health/ready";
    private const string Whole = "/health/whole";

    private readonly MinioHealth _minio = new(store, cluster, serving) { Site = site };

    /// <summary>Whether a request is a probe.</summary>
    public bool Matches(HttpRequest request)
    {
        string path = request.Path.Value ?? "";
        return (path is Live or Ready or Whole ? !request.QueryString.HasValue : MinioHealth.Matches(path, request))
            && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
            && request.Headers.Authorization.Count == 0
            && !IsForBucket(request.Headers.Host.ToString());
    }

    public async Task HandleAsync(HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        switch (context.Request.Path.Value)
        {
            case Live:
                await AnswerAsync(context, isGood: true, "text/plain", "ok"u8.ToArray());
                break;
            case Ready:
                ReadinessReport report = await readiness.RunAsync(context.RequestAborted);
                await AnswerAsync(
                    context,
                    report.IsReady,
                    "application/json",
                    JsonSerializer.SerializeToUtf8Bytes(report, AdminJson.Default.ReadinessReport));
                break;
            case Whole:
                HealStatus status = store.Healing.GetStatus();
                await AnswerAsync(
                    context, status.IsWhole, "text/plain", System.Text.Encoding.UTF8.GetBytes(WholenessReport.Render(status)));
                break;
            default:
                await _minio.AnswerAsync(context, readiness);
                break;
        }
    }

    // The node itself may have a name below a base domain, under which balancers and monitors look for it.
    private bool IsForBucket(string host) =>
        hosts.FindBucket(host) is not null && !host.Equals(cluster.OwnNode, StringComparison.OrdinalIgnoreCase);

    private static async Task AnswerAsync(HttpContext context, bool isGood, string type, byte[] body)
    {
        context.Response.StatusCode = isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = type;
        context.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await context.Response.Body.WriteAsync(body, context.RequestAborted);
        }
    }
}
