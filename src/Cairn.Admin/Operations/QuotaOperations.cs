using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.S3.Settings;

namespace Cairn.Admin.Operations;

/// <summary>Quotas of buckets. The store's account sets them for all accounts, so that no tenant lifts its own.</summary>
internal static class QuotaOperations
{
    public static async Task<S3Error?> GetAsync(AdminCall call) =>
        await call.AnswerAsync(new QuotaSetting { Size = await ReadAsync(call) }, AdminJson.Default.QuotaSetting);

    public static async Task<S3Error?> PutAsync(AdminCall call)
    {
        QuotaSetting quota = await call.ReadAsync(AdminJson.Default.QuotaSetting);
        call.AnswerNothing();
        return quota.Size < 0
            ? S3Error.InvalidArgument.Because("The size must be a number of bytes, or 0 for no quota.")
            : await WriteAsync(call, quota.Size);
    }

    public static async Task<long> ReadAsync(AdminCall call)
    {
        BucketDescription bucket = await UsageOperations.FindBucketAsync(call);
        return BucketQuota.Read((await call.Services.Store.GetBucketSettingsAsync(bucket, call.Cancellation)).OrThrow());
    }

    public static async Task<S3Error?> WriteAsync(AdminCall call, long bytes)
    {
        BucketDescription bucket = await UsageOperations.FindBucketAsync(call);
        if (bytes > 0)
        {
            await UsageOperations.EnsureKeptAsync(call);
        }

        DocumentResult written = await call.Services.Store.UpdateBucketSettingsAsync(
            bucket.ToRef(), settings => BucketQuota.With(settings, bytes), call.Cancellation);
        return written.Error == ObjectError.None ? null : written.Error.ToS3();
    }
}
