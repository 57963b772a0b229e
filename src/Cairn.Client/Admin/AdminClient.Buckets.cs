using System.Text.Json;

namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>All buckets that the caller may know of whose names begin with a prefix, with their figures.</summary>
    public async Task<BucketsReport> ListBucketsAsync(string prefix, CancellationToken cancellationToken)
    {
        BucketsReport all = new(IsKept: false, [], Next: "");
        while (all.Next is not null)
        {
            BucketsReport page = await SendAsync(
                Request(HttpMethod.Get, AdminPaths.Buckets).With("prefix", prefix).With("after", all.Next),
                AdminJson.Default.BucketsReport,
                cancellationToken);
            all = page with { Buckets = [.. all.Buckets, .. page.Buckets] };
        }

        return all;
    }

    /// <summary>What the keys with a prefix hold, and their outline.</summary>
    public Task<PrefixReport> GetUsageAsync(string bucket, string prefix, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.Usage).With("bucket", bucket).With("prefix", prefix).With("outline", "true"),
        AdminJson.Default.PrefixReport,
        cancellationToken);

    /// <summary>Has the store keep the figures of all buckets. This ends the way back to releases that do not.</summary>
    public async Task KeepUsageAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(Request(HttpMethod.Post, AdminPaths.Usage), cancellationToken);
    }

    /// <summary>Permanently closes the tables bucket to policies that do not name it. Repeating the call changes nothing.</summary>
    public async Task CloseTablesBucketAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(Request(HttpMethod.Post, AdminPaths.TablesBucketClose), cancellationToken);
    }

    /// <summary>How much a bucket may hold.</summary>
    public Task<QuotaSetting> GetQuotaAsync(string bucket, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.Quota).With("bucket", bucket), AdminJson.Default.QuotaSetting, cancellationToken);

    /// <summary>Limits a bucket to a number of bytes, which implies KeepUsageAsync; 0 lifts the limit.</summary>
    public async Task SetQuotaAsync(string bucket, long bytes, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(new QuotaSetting { Size = bytes }, AdminJson.Default.QuotaSetting);
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Put, AdminPaths.Quota, body).With("bucket", bucket), cancellationToken);
    }

    /// <summary>Reads the record of a bucket, or that of the identities if the bucket is null.</summary>
    /// <remarks>The bucket need not exist. Requires admin:ImportIAM.</remarks>
    public Task<MigrationRecord> GetMigrationRecordAsync(string? bucket, CancellationToken cancellationToken) =>
        SendAsync(
            Request(HttpMethod.Get, AdminPaths.MigrationRecord).With("bucket", bucket),
            AdminJson.Default.MigrationRecord,
            cancellationToken);

    /// <summary>Replaces the record of a bucket, or that of the identities if the bucket is null.</summary>
    /// <remarks>The record is durable on return. Requires admin:ImportIAM.</remarks>
    public async Task PutMigrationRecordAsync(
        string? bucket, MigrationRecord record, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(record, AdminJson.Default.MigrationRecord);
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Put, AdminPaths.MigrationRecord, body).With("bucket", bucket), cancellationToken);
    }

    /// <summary>The receivers of events, and how the delivery to each stands.</summary>
    public Task<EventTargetReport[]> ListEventTargetsAsync(CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.EventTargets), AdminJson.Default.EventTargetReportArray, cancellationToken);
}
