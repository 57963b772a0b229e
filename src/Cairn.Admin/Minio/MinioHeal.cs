using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Operations;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Minio;

/// <summary>The check of "cairn admin heal" for MinIO's clients.</summary>
/// <remarks>A check counts what it finds and keeps no result for each object, so clients get one item with the sums.</remarks>
internal static class MinioHeal
{
    public const string Path = "heal/";

    private const int DeepScan = 2;

    public static async Task<S3Error?> GetBackgroundAsync(AdminCall call)
    {
        ClusterStatus cluster = await MinioServers.ReadClusterAsync(call);
        JsonObject[] drives = [.. cluster.Nodes.SelectMany(node => MinioServers.DescribeDrives(cluster, node))];
        string?[] healing = [.. drives.Where(drive => (bool)drive["healing"]!).Select(drive => (string?)drive["endpoint"])];
        if (healing.Length > 0)
        {
            // mc computes progress from counts of objects, which a rebuild does not have. It would say that nothing is being healed.
            return S3Error.NotImplemented.Because(
                $"Rebuilding: {string.Join(", ", healing)}. mc cannot show the progress; 'cairn admin status' does.");
        }

        return await call.AnswerClearAsync(new JsonObject
        {
            ["offline_nodes"] = cluster.Nodes.Where(ClusterAdvice.IsAway).Select(node => node.Name).ToJson(),
            ["sets"] = new JsonArray(new JsonObject
            {
                ["id"] = "0-0", ["pool_index"] = 0, ["set_index"] = 0, ["disks"] = new JsonArray([.. drives]),
            }),
            ["sc_parity"] = new JsonObject
            {
                ["STANDARD"] = CodeChangeReports.GetStandardParity(cluster.Layout),
                ["REDUCED_REDUNDANCY"] = CodeChangeReports.GetReducedParity(cluster.Layout),
            },
        });
    }

    public static Task<S3Error?> HealAsync(AdminCall call) =>
        call.GetFlag("forceStop") ? throw Lacks("--force-stop", "A check cannot be stopped. It takes only a share of a busy store.")
        : call.Query("clientToken") is { } token ? FollowAsync(call, token)
        : StartAsync(call);

    private static async Task<S3Error?> StartAsync(AdminCall call)
    {
        MinioDocument options = await call.ReadClearAsync();
        if (options.IsTrue("dryRun"))
        {
            throw Lacks("--dry-run", "A check always repairs what it finds.");
        }

        if (options.IsTrue("remove"))
        {
            throw Lacks("--remove", "A check never deletes anything. It lists the objects that it cannot repair.");
        }

        string path = call.Request.Target.Path.ToString();
        string[] target = Uri.UnescapeDataString(path[(MinioTable.Protocol.FindRoot(path) + Path.Length)..]).Split('/', 2);
        HealReport report = await HealOperations.BeginAsync(
            call,
            new HealRequest { Bucket = target[0], Prefix = target.ElementAtOrDefault(1), Verify = options.Number("scanMode") == DeepScan });
        return report.IsNew
            ? await call.AnswerClearAsync(new JsonObject { ["clientToken"] = report.Id, ["startTime"] = report.Started.ToJson() })
            : new S3Error(
                "XMinioHealAlreadyRunning",
                StatusCodes.Status400BadRequest,
                "A check is already running. 'cairn admin heal' shows its progress.");
    }

    private static async Task<S3Error?> FollowAsync(AdminCall call, string token)
    {
        if (JobReports.OfCheck(await call.Services.Jobs.AskAsync(call.Cancellation)) is not { } report || report.Id != token)
        {
            return new S3Error(
                "XMinioHealInvalidClientToken",
                StatusCodes.Status400BadRequest,
                "The heal token does not belong to the most recent check. Start a new check.");
        }

        bool isRunning = report.State == "running";
        return await call.AnswerClearAsync(new JsonObject
        {
            ["Summary"] = isRunning ? "running" : report.IsWhole ? "finished" : "stopped",
            ["Detail"] = isRunning || report.IsWhole ? "" : Summarize(report),
            ["StartTime"] = report.Started.ToJson(),
            ["Items"] = isRunning || !report.IsWhole ? [] : new JsonArray(ItemOf(report, await MinioServers.ReadClusterAsync(call))),
        });
    }

    private static JsonObject ItemOf(HealReport report, ClusterStatus cluster)
    {
        JsonObject drives = new()
        {
            ["drives"] = new JsonArray([.. cluster.Nodes.SelectMany(node => MinioServers.DescribeDrives(cluster, node))]),
        };
        return new JsonObject
        {
            ["resultId"] = 1,
            ["type"] = "bucket",
            ["bucket"] = report.Bucket ?? "",
            ["object"] = report.Prefix ?? "",
            ["detail"] = Summarize(report),
            ["before"] = drives.DeepClone(),
            ["after"] = drives,
        };
    }

    private static string Summarize(HealReport report)
    {
        string[] absent = [.. report.Nodes.SelectMany(node => node.State == "absent" ? [node.Node] : node.AbsentDrives)];
        return $"{report.Nodes.Sum(node => node.Checked)} shards and records checked, {report.Nodes.Sum(node => node.Repaired)} repaired, "
            + $"{report.Nodes.Sum(node => node.Unrepaired)} versions still damaged."
            + (absent.Length > 0 ? $" Not checked: {string.Join(", ", absent)}." : "")
            + (report.IsWhole ? "" : " See 'cairn admin heal'.");
    }

    private static S3Exception Lacks(string option, string reason) =>
        new(S3Error.NotImplemented.Because($"Cairn does not support heal {option}. {reason}"));
}
