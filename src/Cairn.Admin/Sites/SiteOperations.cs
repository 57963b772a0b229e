using System.Text;
using Cairn.Admin.Calls;
using Cairn.Admin.Operations;
using Cairn.Client.Admin.Sites;
using Cairn.Federation.Rules;
using Cairn.Federation.Running;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.S3.Listings;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Sites;

/// <summary>The operations of the admin API on sites and their rules.</summary>
internal static class SiteOperations
{
    private const int PageBuckets = 1000;

    private static readonly TimeSpan LeavePatience = TimeSpan.FromSeconds(20);

    private static readonly S3Error NoSite = new(
        "NotASite", StatusCodes.Status409Conflict, "This store is not a site of a federation. Start its nodes with CAIRN_FEDERATION=on.");

    private static readonly SiteReportJson Json = SiteReportJson.Default;

    /// <summary>A handler for a store that is a site. What the drives or other sites stand against is a 503 with the reason.</summary>
    public static AdminHandler OfSite(Func<AdminCall, Site, Task<S3Error?>> handle) => async call =>
    {
        try
        {
            return call.Services.Site is { } site ? await handle(call, site) : NoSite;
        }
        catch (IOException failure) when (failure is not BadHttpRequestException && !call.Cancellation.IsCancellationRequested)
        {
            return S3Error.ServiceUnavailable.Because(failure.Message);
        }
    };

    public static Task<S3Error?> GetStatusAsync(AdminCall call) => call.AnswerAsync(
        call.Services.Site is { } site ? SiteReports.DescribeStatus(site, call.Request.Time.GetUtcNow()) : new FederationStatus(),
        Json.FederationStatus);

    public static Task<S3Error?> ListAsync(AdminCall call, Site site) =>
        call.AnswerAsync(SiteReports.DescribeSites(site.GetStatus()), Json.SiteList);

    public static Task<S3Error?> GetReplicationAsync(AdminCall call, Site site) =>
        call.AnswerAsync(SiteReports.DescribeReplication(site), Json.ReplicationReport);

    public static async Task<S3Error?> ListBucketsAsync(AdminCall call, Site site)
    {
        string after = UsageOperations.ReadPrefix(call, "after");
        BucketPage page = (await VisibleBuckets.ListAsync(call.Request, "", after, PageBuckets, seesAll: true)).OrThrow();
        List<SharedBucket> buckets = [];
        foreach (BucketDescription bucket in page.Buckets)
        {
            (IReadOnlyList<string> sites, bool isFiltered) =
                bucket.IsUnparsable ? ([], false) : await site.FindDestinationsAsync(bucket.Name, call.Cancellation);
            buckets.Add(new SharedBucket(bucket.Name, sites, isFiltered));
        }

        return await call.AnswerAsync(new SharedBucketList(buckets, page.Next), Json.SharedBucketList);
    }

    public static async Task<S3Error?> GetRulesAsync(AdminCall call, Site site)
    {
        ReplicationRules rules = call.Query("bucket") is null ? site.GetStatus().Rules : ReplicationRules.Of(
            (await call.Services.Store.GetBucketSettingsAsync(await UsageOperations.FindBucketAsync(call), call.Cancellation)).OrThrow());
        return await call.AnswerAsync(Encoding.UTF8.GetBytes(rules.ToJson()), "application/json");
    }

    public static async Task<S3Error?> SetRulesAsync(AdminCall call, Site site)
    {
        string json = (await call.ReadAsync(Json.JsonElement)).GetRawText();
        BucketDescription? bucket = call.Query("bucket") is null ? null : await UsageOperations.FindBucketAsync(call);
        ReplicationRules rules;
        try
        {
            rules = ReplicationRules.Parse(json, isOfBucket: bucket is not null);
        }
        catch (FormatException problem)
        {
            return S3Error.InvalidArgument.Because(problem.Message);
        }

        call.AnswerNothing();
        if (bucket is null)
        {
            await site.SetRulesAsync(rules, call.Cancellation);
            return null;
        }

        string? text = rules == ReplicationRules.None ? null : rules.ToJson();
        DocumentResult written = await call.Services.Store.UpdateBucketSettingsAsync(
            bucket.ToRef(), settings => settings.With(ReplicationRules.Setting, text), call.Cancellation);
        return written.Error == ObjectError.None ? null : written.Error.ToS3();
    }

    public static async Task<S3Error?> RepairAsync(AdminCall call, Site site) =>
        await call.AnswerAsync(new RepairReceipt(await site.RepairAsync(call.Cancellation)), Json.RepairReceipt);

    public static async Task<S3Error?> KeepAsync(AdminCall call, Site site)
    {
        HashSet<string> names = [.. (await call.ReadAsync(Json.ClashList)).Names ?? []];
        if (!call.Author.IsUnlimited)
        {
            return S3Error.AccessDenied.Because(
                "Only root can choose between namesakes, because the choice changes permissions at the other site.");
        }

        string[] unknown = [.. names.Except(site.GetStatus().Others.SelectMany(other => other.Clashes))];
        if (names.Count == 0 || unknown.Length > 0)
        {
            string cause = names.Count == 0 ? "There is no name to keep." : $"The name {unknown[0]} does not clash.";
            return S3Error.InvalidArgument.Because($"{cause} 'cairn admin site status' lists the names that clash.");
        }

        return await call.AnswerAsync(
            new ClashList(await site.KeepAsync(names.Contains, call.Cancellation)), Json.ClashList);
    }

    public static async Task<S3Error?> RemoveAsync(AdminCall call, Site site)
    {
        call.AnswerNothing();
        return await site.RemoveAsync(call.Query("site") ?? "", call.Cancellation) ? null : S3Error.InvalidArgument.Because(
            "Specify the name or ID of exactly one other site. A site cannot remove itself, but it can leave the federation.");
    }

    public static async Task<S3Error?> ExcuseAsync(AdminCall call, Site site)
    {
        call.AnswerNothing();
        return await site.ExcuseAsync(call.Query("site") ?? "", call.Cancellation)
            ? null
            : S3Error.InvalidArgument.Because("Specify the name or ID of exactly one other site.");
    }

    public static async Task<S3Error?> LeaveAsync(AdminCall call, Site site)
    {
        await site.LeaveAsync(LeavePatience, call.Cancellation);
        call.AnswerNothing();
        return null;
    }
}
