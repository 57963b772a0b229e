using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Operations;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets;
using Cairn.Objects.Records;
using Cairn.S3.Listings;
using Cairn.S3.Requests;

namespace Cairn.Admin.Minio;

/// <summary>Sizes and quotas of buckets, as MinIO's clients ask for them.</summary>
internal static class MinioUsage
{
    private const int PageBuckets = 1000;

    public static async Task<S3Error?> GetQuotaAsync(AdminCall call) =>
        await call.AnswerClearAsync(DescribeQuota(await QuotaOperations.ReadAsync(call)));

    public static async Task<S3Error?> SetQuotaAsync(AdminCall call)
    {
        ReadOnlyMemory<byte> document = await call.ReadAsync();
        call.Record(document);
        try
        {
            return await QuotaOperations.WriteAsync(call, MinioQuota.Parse(document)) ?? await call.AnswerDoneAsync();
        }
        catch (FormatException malformed)
        {
            return S3Error.InvalidArgument.Because(malformed.Message);
        }
    }

    public static async Task<S3Error?> GetUsageAsync(AdminCall call)
    {
        BucketReport[] buckets = await UsageOperations.DescribeAsync(call, await ListAsync(call));
        if (buckets.Any(bucket => bucket.Usage is null) && !await call.Services.Store.Usage.IsKeptAsync(call.Cancellation))
        {
            // The answer cannot say that a size is unknown, and clients would show 0.
            return S3Error.InvalidRequest.Because(
                "The store is too large to count on demand. Run 'cairn admin usage --keep' once to track usage continuously.");
        }

        JsonObject counted = [];
        foreach (BucketReport bucket in buckets.Where(bucket => bucket.Usage is not null))
        {
            counted[bucket.Name] = Sum("size", [bucket]);
        }

        JsonObject answer = Sum("objectsTotalSize", buckets);
        answer["lastUpdate"] = call.Request.Time.GetUtcNow().ToJson();
        answer["bucketsCount"] = buckets.Length;
        answer["bucketsUsageInfo"] = counted;
        return await call.AnswerClearAsync(answer);
    }

    public static async Task<S3Error?> GetAccountAsync(AdminCall call)
    {
        S3Call request = call.Request;
        List<BucketDescription> buckets = await ListAsync(call);
        if (buckets.Count == 0)
        {
            call.Demand("s3:ListAllMyBuckets");
        }

        List<JsonNode> described = [];
        foreach ((BucketDescription bucket, BucketReport report) in buckets.Zip(await UsageOperations.DescribeAsync(call, buckets)))
        {
            request.OtherBucket = (bucket.Name, await BucketLookup.LoadAsync(request, bucket.Name));
            bool May(string action, string key) =>
                request.OtherBucket.Model.Problem is null && request.AuthorizeOther(action, bucket.Name, key, version: null) is null;
            described.Add(new JsonObject
            {
                ["name"] = bucket.Name,
                ["size"] = report.Usage?.Size,
                ["objects"] = report.Usage?.Objects,
                ["created"] = bucket.Created.ToJson(),
                ["details"] = !May("s3:GetBucketVersioning", "") ? null : new JsonObject
                {
                    ["versioning"] = bucket.Versioning == BucketVersioning.Enabled,
                    ["versioningSuspended"] = bucket.Versioning == BucketVersioning.Suspended,
                    ["locking"] = bucket.Lock is not null,
                    ["quota"] = DescribeQuota(report.Quota ?? 0),
                },
                ["access"] = new JsonObject { ["read"] = May(UsageOperations.ListAction, ""), ["write"] = May("s3:PutObject", "*") },
            });
        }

        return await call.AnswerClearAsync(
            new JsonObject { ["AccountName"] = call.Author.Identity.Name, ["Buckets"] = new JsonArray([.. described]) });
    }

    private static async Task<List<BucketDescription>> ListAsync(AdminCall call)
    {
        UsageOperations.DropQuery(call);
        bool seesAll = call.Request.MaySee(UsageOperations.Action);
        List<BucketDescription> buckets = [];
        for (string? after = ""; after is not null;)
        {
            BucketPage page = (await VisibleBuckets.ListAsync(call.Request, "", after, PageBuckets, seesAll)).OrThrow();
            buckets.AddRange(page.Buckets);
            after = page.Next;
        }

        return buckets;
    }

    private static JsonObject Sum(string sizeName, BucketReport[] buckets) => new()
    {
        [sizeName] = buckets.Sum(bucket => bucket.Usage?.Size),
        ["objectsCount"] = buckets.Sum(bucket => bucket.Usage?.Objects),
        ["versionsCount"] = buckets.Sum(bucket => bucket.Usage?.Versions),
        ["deleteMarkersCount"] = buckets.Sum(bucket => bucket.Usage?.DeleteMarkers),
    };

    // Older clients read quota, newer ones size.
    private static JsonObject DescribeQuota(long bytes)
    {
        JsonObject quota = new() { ["quota"] = bytes, ["size"] = bytes, ["rate"] = 0, ["requests"] = 0 };
        if (bytes > 0)
        {
            quota["quotatype"] = "hard";
        }

        return quota;
    }
}
