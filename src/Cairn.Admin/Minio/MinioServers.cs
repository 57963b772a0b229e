using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Objects.Jobs;
using Cairn.Objects.Usage;

namespace Cairn.Admin.Minio;

/// <summary>The nodes and drives as MinIO's clients know them: one pool with one erasure set.</summary>
internal static class MinioServers
{
    public static async Task<S3Error?> GetInfoAsync(AdminCall call)
    {
        Task<NodeAnswers<UptimeAnswer>> asked = Topics.Uptime.AskAsync(call);
        ClusterStatus cluster = await ReadClusterAsync(call);
        Dictionary<string, UptimeAnswer> uptimes = (await asked).Given.ToDictionary();
        IReadOnlyList<BucketUsage>? buckets = await call.Services.Store.Usage.ReadAllAsync(call.Cancellation);
        int drives = cluster.Nodes.Sum(node => node.Drives.Count);
        int online = cluster.Nodes.Sum(node => node.Drives.Count(drive => StateOf(node, drive) == "ok"));
        return await call.AnswerClearAsync(new JsonObject
        {
            ["mode"] = "online",
            ["deploymentID"] = cluster.Deployment,
            ["buckets"] = Sum("count", buckets, _ => 1),
            ["objects"] = Sum("count", buckets, totals => totals.Objects),
            ["versions"] = Sum("count", buckets, totals => totals.Versions),
            ["deletemarkers"] = Sum("count", buckets, totals => totals.DeleteMarkers),
            ["usage"] = Sum("size", buckets, totals => totals.Bytes),
            ["backend"] = new JsonObject
            {
                ["backendType"] = "Erasure",
                ["onlineDisks"] = online,
                ["offlineDisks"] = drives - online,
                ["standardSCParity"] = CodeChangeReports.GetStandardParity(cluster.Layout),
                ["rrSCParity"] = CodeChangeReports.GetReducedParity(cluster.Layout),
                ["totalSets"] = new JsonArray(1),
                ["totalDrivesPerSet"] = new JsonArray(cluster.Layout.Width),
            },
            ["servers"] = new JsonArray([.. cluster.Nodes.Select(node => new JsonObject
            {
                ["state"] = StateOf(node),
                ["endpoint"] = node.Name,
                ["uptime"] = uptimes.GetValueOrDefault(node.Name)?.Seconds,
                ["version"] = node.Version,
                ["network"] = new JsonObject(cluster.Nodes.Select(other => KeyValuePair.Create(other.Name, (JsonNode?)StateOf(other)))),
                ["drives"] = new JsonArray([.. DescribeDrives(cluster, node)]),
                ["poolNumber"] = 1,
                ["poolNumbers"] = new JsonArray(1),
            })]),
        });
    }

    /// <summary>Restarts all nodes at once, as MinIO does. The other actions have no counterpart.</summary>
    public static async Task<S3Error?> ServiceAsync(AdminCall call)
    {
        string action = call.GetChoice("action", "restart", "stop", "freeze", "unfreeze") ?? call.Need("action");
        if (action != "restart")
        {
            return S3Error.NotImplemented.Because(
                $"Cairn does not support the service action '{action}'. Stop a node through its supervisor, or with SIGTERM.");
        }

        bool isDryRun = call.GetFlag("dry-run");
        IReadOnlyList<string> nodes = call.Services.Questions.Nodes;
        IReadOnlyList<MissingNode> missing =
            isDryRun ? (await Topics.Uptime.AskAsync(call)).Missing : (await Topics.Restart.AskAsync(call)).Missing;
        return await call.AnswerClearAsync(new JsonObject
        {
            ["action"] = action,
            ["dryRun"] = isDryRun,
            ["results"] = new JsonArray([.. nodes.Select(node => new JsonObject
            {
                ["host"] = node,
                ["err"] = missing.Any(one => one.Node == node) ? "The node is not responding." : "",
            })]),
        });
    }

    public static async Task<ClusterStatus> ReadClusterAsync(AdminCall call)
    {
        IReadOnlyList<NodeJobs> told = await call.Services.Jobs.AskAsync(call.Cancellation);
        return call.Services.Cluster.Create(told, await call.Services.Readiness.RunAsync(call.Cancellation));
    }

    // Clients add up the room of drives whose index is below the number of data shards, so indexes repeat with the width.
    public static IEnumerable<JsonObject> DescribeDrives(ClusterStatus cluster, NodeStatus node)
    {
        int first = cluster.Nodes.TakeWhile(other => other.Name != node.Name).Sum(other => other.Drives.Count);
        return node.Drives.Select((drive, index) => new JsonObject
        {
            ["endpoint"] = (cluster.Nodes.Count > 1 ? node.Address ?? $"http://{node.Name}" : "") + (drive.Path ?? $"/{drive.Id}"),
            ["path"] = drive.Path,
            ["state"] = StateOf(node, drive),
            ["uuid"] = drive.Id,
            ["healing"] = drive.State == "recovering",
            ["totalspace"] = drive.UsedBytes + drive.FreeBytes,
            ["usedspace"] = drive.UsedBytes,
            ["availspace"] = drive.FreeBytes,
            ["pool_index"] = 0,
            ["set_index"] = 0,
            ["disk_index"] = (first + index) % cluster.Layout.Width,
        });
    }

    // All sums or none: with a count of buckets alone, mc would print the others as zero.
    private static JsonObject Sum(string name, IReadOnlyList<BucketUsage>? buckets, Func<UsageTotals, long> figure) =>
        buckets is null ? new JsonObject { ["error"] = "Too few drives are responding." }
        : buckets.Any(bucket => bucket.Totals is null) ? new JsonObject { ["error"] = "Not counted yet. See 'cairn admin usage'." }
        : new JsonObject { [name] = buckets.Sum(bucket => figure(bucket.Totals!.Value)) };

    private static string StateOf(NodeStatus node) => ClusterAdvice.IsAway(node) ? "offline" : "online";

    private static string StateOf(NodeStatus node, DriveStatus drive) =>
        ClusterAdvice.IsAway(node) || drive.State == "offline" ? "offline" : drive.State == "poisoned" ? "faulty" : "ok";
}
