using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;

namespace Cairn.S3.Listings;

/// <summary>Tells a mirror when a bucket's history went back, so that it can keep the copies of what the bucket has lost.</summary>
internal static class HistoryHeaders
{
    public static async Task<S3Error?> WriteAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        ObjectResult<LostPeriod[]> history = await LostPeriod.FindRestoresAsync(call.Store.Documents, call.Cancellation);
        if (!bucket.IsOk || !history.IsOk)
        {
            return (bucket.IsOk ? history.Error : bucket.Error).ToS3();
        }

        call.Response.Headers["x-cairn-bucket-created"] = Format(bucket.Value.Created);
        call.Response.Headers["x-cairn-lost-periods"] =
            string.Join(' ', history.Value.Select(period => $"{Format(period.From)}/{Format(period.To)}"));
        return null;
    }

    private static string Format(DateTimeOffset time) => time.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
}
