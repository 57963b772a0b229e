using System.Text;
using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects.Buckets;
using Cairn.Objects.Usage;
using Cairn.S3.Listings;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.Admin.Operations;

/// <summary>Tells the sizes of buckets and prefixes to those who could add them up from a listing.</summary>
internal static class UsageOperations
{
    public const string ListAction = "s3:ListBucket";

    /// <summary>Shows the figures of all buckets of the caller's account, but no keys.</summary>
    public const string Action = "admin:DataUsageInfo";

    private const int PageBuckets = 1000;
    private const int LongestPrefixBytes = 1024;

    public static async Task<S3Error?> ListBucketsAsync(AdminCall call)
    {
        (string prefix, string after) = (ReadPrefix(call, "prefix"), ReadPrefix(call, "after"));
        DropQuery(call);
        bool seesAll = call.Request.MaySee(Action);
        BucketPage page = (await VisibleBuckets.ListAsync(call.Request, prefix, after, PageBuckets, seesAll)).OrThrow();
        if (page.Buckets.Count == 0 && !seesAll)
        {
            call.Demand("s3:ListAllMyBuckets");
        }

        bool isKept = await call.Services.Store.Usage.IsKeptAsync(call.Cancellation);
        return await call.AnswerAsync(
            new BucketsReport(isKept, await DescribeAsync(call, page.Buckets), page.Next), AdminJson.Default.BucketsReport);
    }

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        string prefix = ReadPrefix(call, "prefix");
        if (call.Request.Query.Has("delimiter") || call.Request.Query.Has("max-keys"))
        {
            // A policy would take them for limits of a listing, and the answer has no such limits.
            return S3Error.InvalidArgument.Because("Usage covers all keys with the prefix. Omit delimiter and max-keys.");
        }

        await call.DemandAsync(call.Query("bucket") ?? "", ListAction);
        BucketDescription bucket = await FindBucketAsync(call);
        PrefixUsage usage = (await call.Services.Store.Usage.MeasureAsync(bucket.Id, prefix, call.Cancellation)).OrThrow();
        OutlineKey[]? outline = call.Query("outline") == "true"
            ? [.. usage.Outline.Select(place => new OutlineKey(place.Key, place.ObjectsBefore))]
            : null;
        return await call.AnswerAsync(
            new PrefixReport(Describe(usage.Totals), usage.RecentBytes, usage.IsComplete, outline), AdminJson.Default.PrefixReport);
    }

    public static async Task<S3Error?> KeepAsync(AdminCall call)
    {
        await EnsureKeptAsync(call);
        call.AnswerNothing();
        return null;
    }

    /// <exception cref="S3Exception">A node is in the way.</exception>
    public static async Task EnsureKeptAsync(AdminCall call)
    {
        if (await call.Services.Store.Usage.KeepAsync(call.Cancellation) is { } problem)
        {
            throw new S3Exception(S3Error.ServiceUnavailable.Because($"The store cannot track usage yet. {problem}"));
        }
    }

    /// <exception cref="S3Exception">The request names no bucket that exists.</exception>
    public static async Task<BucketDescription> FindBucketAsync(AdminCall call) => call.Query("bucket") switch
    {
        null => throw new S3Exception(S3Error.InvalidArgument.Because("The parameter 'bucket' must be the name of a bucket.")),
        var name when !BucketName.IsPossible(name) => throw new S3Exception(S3Error.NoSuchBucket),
        var name => (await call.Services.Store.GetBucketAsync(name, call.Cancellation)).OrThrow(),
    };

    /// <summary>Figures of whole buckets need the right to list all keys, so no parameter may satisfy a condition on s3:prefix.</summary>
    public static void DropQuery(AdminCall call) => call.Request.Query = S3Query.Empty;

    /// <summary>Buckets of the caller's account, with figures where the caller may know them. Call DropQuery first.</summary>
    public static async Task<BucketReport[]> DescribeAsync(AdminCall call, IReadOnlyList<BucketDescription> buckets)
    {
        S3Call request = call.Request;
        bool seesAll = request.MaySee(Action);
        Dictionary<string, long> quotas = [];
        foreach (BucketDescription bucket in buckets.Where(bucket => !bucket.IsUnparsable))
        {
            BucketModel model = await BucketLookup.LoadAsync(request, bucket.Name);
            request.OtherBucket = (bucket.Name, model);
            if (model.Problem is null && (seesAll || request.Authorize(ListAction, bucket.Name, "") is null))
            {
                quotas[bucket.Name] = model.Quota;
            }
        }

        BucketDescription[] open = [.. buckets.Where(bucket => quotas.ContainsKey(bucket.Name))];
        Dictionary<string, BucketUsage> usages =
            (await request.Store.Usage.ReadAsync(open, call.Cancellation)).OrThrow().ToDictionary(usage => usage.Bucket.Name);
        return
        [
            .. from bucket in buckets
               let usage = usages.GetValueOrDefault(bucket.Name)
               select new BucketReport
               {
                   Name = bucket.Name,
                   Created = bucket.Created,
                   Usage = usage?.Totals is { } totals ? Describe(totals) : null,
                   Sizes = usage?.Sizes ?? [],
                   Growth = usage?.Sizes is [long first, .., long last] ? last - first : null,
                   Quota = quotas.GetValueOrDefault(bucket.Name) is > 0 and long quota ? quota : null,
               },
        ];
    }

    private static UsageFigures Describe(UsageTotals totals) =>
        new(totals.Bytes, totals.CurrentBytes, totals.Objects, totals.Versions, totals.DeleteMarkers);

    public static string ReadPrefix(AdminCall call, string parameter) =>
        (call.Query(parameter) ?? "") is var text && Encoding.UTF8.GetByteCount(text) <= LongestPrefixBytes
            ? text
            : throw new S3Exception(S3Error.InvalidArgument.Because(
                $"The parameter '{parameter}' must be at most {LongestPrefixBytes} bytes long."));
}
