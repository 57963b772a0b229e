using System.Globalization;
using Cairn.Admin.Status;
using Cairn.Federation.Running;
using Cairn.Http.Calls;
using Cairn.Objects;
using Cairn.Objects.Healing;
using Cairn.Objects.Store;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Health;

/// <summary>The health addresses of MinIO, which balancers, charts and scripts have been set up for.</summary>
/// <remarks>
/// Bodies are empty, the answer is in status and headers. ?maintenance=true asks whether this node may be taken away:
/// quorums are counted without its drives, and no is 412. Full drives make the cluster unhealthy for writes, and so does a site
/// that reaches too few other sites.
/// See: MinIO documentation, "Healthcheck probe".
/// </remarks>
internal sealed class MinioHealth(ObjectStore store, ClusterSources cluster, ServingState serving)
{
    private const string Live = "/minio/health/live";
    private const string Ready = "/minio/health/ready";
    private const string Cluster = "/minio/health/cluster";
    private const string ClusterRead = "/minio/health/cluster/read";

    /// <summary>Null if the store is no site.</summary>
    public Site? Site { private get; init; }

    /// <summary>Whether a request is a probe, and not a link to an object, whose signature is in its query.</summary>
    public static bool Matches(string path, HttpRequest request) =>
        path is Live or Ready or Cluster or ClusterRead
        && !request.Query.ContainsKey("X-Amz-Signature") && !request.Query.ContainsKey("Signature");

    public async Task AnswerAsync(HttpContext context, ReadinessCheck readiness)
    {
        IHeaderDictionary headers = context.Response.Headers;
        string? path = context.Request.Path.Value;
        bool isMaintenance = string.Equals(context.Request.Query["maintenance"], "true", StringComparison.OrdinalIgnoreCase);
        bool isGood = path == Live || (path == Ready && (await readiness.RunAsync(context.RequestAborted)).IsReady);
        if (path is Cluster or ClusterRead)
        {
            QuorumStatus quorum = await store.ReadQuorumStatusAsync(isMaintenance, context.RequestAborted);

            // "mc ready" asks here, and whatever waits for it expects the startup work to be done.
            isGood = (path == Cluster ? quorum.CanWrite : quorum.CanRead) && (isMaintenance || serving.Startup is null);
            if (path == Cluster && !isMaintenance && Site?.GetStatus().HasQuorum == false)
            {
                isGood = false;
            }

            headers[path == Cluster ? "X-Minio-Write-Quorum" : "X-Minio-Read-Quorum"] = Number(
                path == Cluster ? quorum.WriteQuorum : quorum.ReadQuorum);
            headers["X-Minio-Storage-Class-Defaults"] = cluster.IsDefaultCode ? "true" : "false";
            int healing = store.Healing.GetStatus().Drives.Count(drive => drive.Activity != HealActivity.Idle);
            if (healing > 0)
            {
                headers["X-Minio-Healing-Drives"] = Number(healing);
            }
        }

        if (!isGood || serving.IsLeaving)
        {
            headers["X-Minio-Server-Status"] = "offline";
        }

        context.Response.StatusCode = isGood
            ? StatusCodes.Status200OK
            : isMaintenance ? StatusCodes.Status412PreconditionFailed : StatusCodes.Status503ServiceUnavailable;
    }

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
