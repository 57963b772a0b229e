using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Lifecycle;
using Cairn.S3.Settings;
using Forecast = Cairn.Objects.Lifecycle.LifecycleForecast;

namespace Cairn.Admin.Operations;

/// <summary>
/// Tells what the lifecycle rules of a bucket, or others that somebody thinks of, would delete tonight. The caller must also be
/// allowed to see that.
/// </summary>
internal static class TryLifecycle
{
    public static Task<S3Error?> HandleAsync(AdminCall call) => AnswerAsync(call, draft: null);

    /// <summary>The body is the document that would be put.</summary>
    public static async Task<S3Error?> HandleDraftAsync(AdminCall call) =>
        await AnswerAsync(call, LifecycleDocument.ReadDraft(await call.ReadAsync()));

    private static async Task<S3Error?> AnswerAsync(AdminCall call, LifecycleRules? draft)
    {
        if (call.Query("bucket") is not { } bucket)
        {
            return S3Error.InvalidRequest.Because("Specify the bucket with ?bucket=.");
        }

        BucketRef allowed = await call.DemandAsync(bucket, "s3:GetLifecycleConfiguration", "s3:ListBucketVersions");
        ObjectResult<Forecast> result;
        try
        {
            result = await call.Services.Store.Jobs.ForecastLifecycleAsync(allowed, call.Query("from") ?? "", draft, call.Cancellation);
        }
        catch (FormatException)
        {
            return S3Error.InvalidRequest.Because("The parameter 'from' must be the 'next' value of an earlier response for this bucket.");
        }

        return result.IsOk ? await call.AnswerAsync(Describe(result.Value), AdminJson.Default.LifecycleForecast) : result.Error.ToS3();
    }

    private static Client.Admin.LifecycleForecast Describe(Forecast forecast) => new()
    {
        At = forecast.At,
        Seen = forecast.Seen,
        Next = forecast.Next,
        Losses = [.. forecast.Losses.Select(loss => new Client.Admin.LifecycleLoss
        {
            Rule = loss.Rule,
            Key = loss.Key,
            Version = loss.Version,
            Size = loss.Size,
            Kind = loss.Kind switch
            {
                LifecycleLossKind.Current => "current",
                LifecycleLossKind.Noncurrent => "noncurrent",
                LifecycleLossKind.DeleteMarker => "deleteMarker",
                _ => "upload",
            },
        })],
    };
}
