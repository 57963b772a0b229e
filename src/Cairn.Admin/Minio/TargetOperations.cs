using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Operations;
using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets;

namespace Cairn.Admin.Minio;

/// <summary>The admin operations on targets, in Cairn's words and in MinIO's. Only the store's own account has them.</summary>
internal static class TargetOperations
{
    private const string Read = "admin:GetBucketTarget";
    private const string Write = "admin:SetBucketTarget";

    public static AdminOperation[] Rows { get; } =
    [
        new("ListRemoteTargets", "GET", AdminPaths.RemoteTargets, Read, ListAsync),
        new("SetRemoteTarget", "PUT", AdminPaths.RemoteTargets, Write, SetAsync),
        new("RemoveRemoteTarget", "DELETE", AdminPaths.RemoteTargets, Write, RemoveAsync),
        new("ResyncRemoteTarget", "POST", AdminPaths.RemoteResync, Write, ResyncAsync),
    ];

    public static AdminOperation[] MinioRows { get; } =
    [
        new("ListRemoteTargets", "GET", "list-remote-targets", Read, ListForMinioAsync),
        new("SetRemoteTarget", "PUT", "set-remote-target", Write, SetForMinioAsync),
        new("RemoveRemoteTarget", "DELETE", "remove-remote-target", Write, RemoveAsync),
    ];

    private static async Task<S3Error?> ListAsync(AdminCall call)
    {
        RemoteTarget[] all = (await RemoteTargets.FindAllAsync(call.Services.Store, call.Cancellation)).OrThrow();
        RemoteTargetReport[] reports =
            await Task.WhenAll(all.Select(target => call.Services.Targets.ReportAsync(target, call.Cancellation)));
        return await call.AnswerAsync(reports, AdminJson.Default.RemoteTargetReportArray);
    }

    private static async Task<S3Error?> SetAsync(AdminCall call)
    {
        RemoteTargetRequest request = await call.ReadAsync(AdminJson.Default.RemoteTargetRequest);
        RemoteTarget target = await call.Services.Targets.SetAsync(await UsageOperations.FindBucketAsync(call), request, call.Cancellation);
        return await call.AnswerAsync(
            await call.Services.Targets.ReportAsync(target, call.Cancellation), AdminJson.Default.RemoteTargetReport);
    }

    private static async Task<S3Error?> RemoveAsync(AdminCall call)
    {
        await call.Services.Targets.RemoveAsync(call.Query("arn"), call.Cancellation);
        call.AnswerNothing();
        return null;
    }

    private static async Task<S3Error?> ResyncAsync(AdminCall call)
    {
        await call.Services.Targets.ResyncAsync(call.Query("arn"), call.Query("overwrite") == "true", call.Cancellation);
        call.AnswerNothing();
        return null;
    }

    private static async Task<S3Error?> ListForMinioAsync(AdminCall call)
    {
        BucketDescription bucket = await UsageOperations.FindBucketAsync(call);
        IEnumerable<JsonNode> targets =
            from target in (await RemoteTargets.FindAllAsync(call.Services.Store, call.Cancellation)).OrThrow()
            where target.BucketId == bucket.Id.Value
            let endpoint = new Uri(target.Endpoint)
            select new JsonObject
            {
                ["sourcebucket"] = target.Bucket,
                ["endpoint"] = endpoint.Authority,
                ["secure"] = endpoint.Scheme == Uri.UriSchemeHttps,
                ["credentials"] = new JsonObject { ["accessKey"] = target.AccessKey },
                ["targetbucket"] = target.TargetBucket,
                ["arn"] = target.Arn,
                ["type"] = "replication",
                ["region"] = target.Region,
                ["path"] = target.IsVirtualHost ? "off" : "on",
                ["bandwidthlimit"] = target.BytesPerSecond,
            };
        return await call.AnswerClearAsync(new JsonArray([.. targets]));
    }

    private static async Task<S3Error?> SetForMinioAsync(AdminCall call)
    {
        MinioDocument document = await call.ReadSealedAsync();
        if (document.IsTrue("replicationSync") || call.Query("update") == "true")
        {
            return S3Error.NotImplemented.Because(
                "Synchronous replication and target updates are not supported. To change a target, use 'cairn admin replication add'.");
        }

        MinioDocument credentials = new(Encoding.UTF8.GetBytes(document.Policy("credentials") ?? "{}"));
        string scheme = document.IsTrue("secure") ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
        RemoteTargetRequest request = new()
        {
            Address = $"{scheme}://{document.NeedText("endpoint")}/{document.NeedText("targetbucket")}",
            AccessKey = credentials.NeedText("accessKey"),
            SecretKey = credentials.NeedText("secretKey"),
            Region = document.Text("region"),
            IsVirtualHost = document.Text("path") == "off",
            BytesPerSecond =
                long.TryParse(document.Policy("bandwidthlimit") ?? "0", CultureInfo.InvariantCulture, out long limit) ? limit : -1,
        };
        RemoteTarget target = await call.Services.Targets.SetAsync(await UsageOperations.FindBucketAsync(call), request, call.Cancellation);
        return await call.AnswerClearAsync(target.Arn);
    }
}
