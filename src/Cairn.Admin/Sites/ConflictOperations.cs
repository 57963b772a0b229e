using System.Buffers.Text;
using System.Text;
using Cairn.Admin.Calls;
using Cairn.Admin.Operations;
using Cairn.Client.Admin.Sites;
using Cairn.Federation.Running;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.S3.Encryption;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Sites;

/// <summary>The conflict log of this site. Each account sees the entries of its own buckets.</summary>
internal static class ConflictOperations
{
    private const int PageSize = 200;

    private static readonly S3Error NoEntry = new("NoSuchConflict", StatusCodes.Status404NotFound, "The conflict log has no such entry.");

    private static readonly S3Error StillOpen = new(
        "ConflictOpen",
        StatusCodes.Status409Conflict,
        "The entry is under retention, or it may still become visible because its key has not been written since the conflict. "
            + "In the first case, wait until the retention ends. In the second, write or delete the object first.");

    public static async Task<S3Error?> ListAsync(AdminCall call, Site site)
    {
        ObjectStore store = call.Services.Store;
        string prefix = call.Query("bucket") is { } only ? $"{only}/{call.Query("prefix")}" : "";
        (IReadOnlyList<ConflictEntry> entries, WalkCursor? next) =
            await store.Replicas.ListConflictsAsync(prefix, ReadCursor(call.Query("from")), PageSize, call.Cancellation);
        List<ConflictReport> reports = [];
        foreach (ConflictEntry entry in entries)
        {
            if (IsVisible(call, (await store.GetBucketAsync(entry.Bucket, call.Cancellation)).Value, entry))
            {
                SlotName name = new(entry.Bucket, entry.Key, VersionId.Null);
                SlotState state = await store.Replicas.ReadAsync(name, -1, call.Cancellation);
                SharedWrite? shown = state.Writes.Count == 0 ? null : state.Writes[0];
                reports.Add(new ConflictReport(
                    entry.Bucket, entry.Key, SiteReports.NameOf(entry.Reason), Describe(entry.Write)!, Describe(shown), entry.Logged)
                {
                    IsOpen = state.Find(entry.Write.Id.Birth) is not null,
                });
            }
        }

        string? cursor = next is null ? null : Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{next.OlderThan} {next.Key}"));
        return await call.AnswerAsync(new ConflictList(reports, cursor), SiteReportJson.Default.ConflictList);

        WriteReport? Describe(SharedWrite? write) => write is null
            ? null
            : new(write.Id.Birth.ToString(), site.NameOf(write.Id.Site), write.Created, write.Size, write.ETag);
    }

    public static async Task<S3Error?> ReadAsync(AdminCall call, Site _)
    {
        (BucketDescription bucket, ConflictEntry entry) = await FindAsync(call);
        await DemandReadingAsync(call, bucket, entry);
        ObjectResult<ObjectReader> opened =
            await call.Services.Store.OpenAsync(ReplicaCatalog.ConflictBucket, entry.KeptKey, entry.KeptVersion, call.Cancellation);
        await using ObjectReader? reader = opened.Value;
        if ((opened.IsOk ? EncryptionHeaders.Open(call.Request, reader!.Description) : opened.Error.ToS3()) is { } refused)
        {
            return refused;
        }

        // Never the type that its writer gave it: the console's address serves this too.
        HttpResponse response = call.Request.Response;
        (response.ContentType, response.ContentLength) = ("application/octet-stream", reader!.Description.Size);
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.CacheControl = "no-store";
        return await reader.CopyToAsync(response.BodyWriter, 0, reader.Description.Size, call.Cancellation)
            ? null
            : S3Error.ClientDisconnected;
    }

    public static async Task<S3Error?> RestoreAsync(AdminCall call, Site _)
    {
        (BucketDescription bucket, ConflictEntry entry) = await FindAsync(call);
        string target = call.Query("as") ?? entry.Key;
        if (ObjectKey.Check(target) is { } wrong)
        {
            return wrong;
        }

        await DemandReadingAsync(call, bucket, entry);
        await call.DemandAsync(bucket.Name, target, version: null, "s3:PutObject");
        ObjectStore store = call.Services.Store;
        WriteQuota quota = (await WriteQuotas.FindAsync(store, bucket, call.Author, call.Cancellation)).OrThrow();
        ObjectResult<PutReceipt> copied = await store.CopyAsync(
            new CopyRequest
            {
                SourceBucket = ReplicaCatalog.ConflictBucket,
                SourceKey = entry.KeptKey,
                SourceVersion = entry.KeptVersion,
                Destination = new PutRequest
                {
                    Bucket = bucket.ToRef(),
                    Key = target,
                    StorageClass = entry.Write.StorageClass,
                    Quota = quota,
                },
            },
            call.Cancellation);
        call.AnswerNothing();
        return copied.IsOk ? null : copied.Error.ToS3();
    }

    public static async Task<S3Error?> DropAsync(AdminCall call, Site _)
    {
        (BucketDescription bucket, ConflictEntry entry) = await FindAsync(call);
        await call.DemandAsync(bucket.Name, entry.Key, version: null, "s3:DeleteObject");

        // The locks of an entry cannot be changed, so dropping it takes the rights to lift them.
        ObjectDescription kept = await DescribeAsync(call, entry);
        if (entry.Write.HasLegalHold)
        {
            await call.DemandAsync(bucket.Name, entry.Key, version: null, "s3:PutObjectLegalHold");
        }

        if (kept.Retention?.AllowsRemoval(call.Request.Time.GetExpiryTime(), bypassesGovernance: false) == false)
        {
            await call.DemandAsync(bucket.Name, entry.Key, version: null, "s3:BypassGovernanceRetention");
        }

        call.AnswerNothing();
        return await call.Services.Store.Replicas.ExpireAsync(entry, liftsLocks: true, call.Cancellation) ? null : StillOpen;
    }

    /// <summary>Entries outlive their bucket, and do not say whose it was. In the next one only the store's account sees them.</summary>
    /// <remarks>An entry without a bucket ID is judged by its date, unless a wrong clock has put that into the future.</remarks>
    internal static bool IsVisible(Account caller, BucketDescription? bucket, ConflictEntry entry, DateTimeOffset now)
    {
        if (bucket is null || Account.Of(bucket.Owner) != caller)
        {
            return false;
        }

        bool isOfBucket = entry.BucketId is { } id
            ? id == bucket.Id.ToString()
            : entry.Logged >= bucket.Created && !entry.Logged.IsAheadOf(now);
        return caller.IsStore || isOfBucket;
    }

    private static bool IsVisible(AdminCall call, BucketDescription? bucket, ConflictEntry entry) =>
        IsVisible(call.Author.Identity.Account, bucket, entry, call.Request.Time.GetUtcNow());

    // Conditions on tags are about the kept write, not about the object that is shown in its place.
    private static async Task DemandReadingAsync(AdminCall call, BucketDescription bucket, ConflictEntry entry)
    {
        ObjectDescription kept = await DescribeAsync(call, entry);
        call.Request.StoredSource = StoredObject.Of(kept, await BucketLookup.LoadAsync(call.Request, bucket.Name), call.Request.Options);
        await call.DemandAsync(bucket.Name, entry.Key, version: null, "s3:GetObject");
        call.Request.StoredSource = null;
    }

    private static async Task<ObjectDescription> DescribeAsync(AdminCall call, ConflictEntry entry) =>
        (await call.Services.Store.DescribeAsync(ReplicaCatalog.ConflictBucket, entry.KeptKey, entry.KeptVersion, call.Cancellation))
        .OrThrow();

    private static WalkCursor ReadCursor(string? text)
    {
        VersionId older = default;
        return text is null ? WalkCursor.Start
            : Base64Url.IsValid(text)
                && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text)).Split(' ', 2) is [string birth, string key]
                && (birth.Length == 0 || VersionId.TryParse(birth, out older))
            ? new WalkCursor("", key, older.IsNull ? null : older.Birth)
            : throw new S3Exception(S3Error.InvalidArgument.Because("The parameter 'from' must be the 'next' value of the previous page."));
    }

    private static async Task<(BucketDescription Bucket, ConflictEntry Entry)> FindAsync(AdminCall call)
    {
        BucketDescription bucket = await UsageOperations.FindBucketAsync(call);
        return call.Query("key") is { } key && ObjectKey.Check(key) is null
            && VersionId.TryParse(call.Query("id"), out VersionId id) && !id.IsNull
            && await call.Services.Store.Replicas.FindConflictAsync(bucket.Name, key, id.Birth, call.Cancellation) is { } entry
            && IsVisible(call, bucket, entry)
            ? (bucket, entry)
            : throw new S3Exception(NoEntry);
    }
}
