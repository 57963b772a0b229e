using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.S3.Encryption;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Websites;

/// <summary>Reads the objects of a website. Each one is authorized separately, as a GetObject of the S3 API.</summary>
internal sealed class WebsiteObjects(IRequestEndpoint s3)
{
    /// <summary>These headers refer to the requested object, so they must not apply to the error document.</summary>
    private static readonly string[] ConditionHeaders =
        ["Range", "If-Range", "If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"];

    /// <summary>Responds with an object, or with the redirect that is stored in it.</summary>
    public async Task<S3Error?> SendAsync(S3Call call, string key)
    {
        Download download = new(call);
        S3Result<ObjectReader> opened = await OpenAsync(
            call, key, found => FindRedirect(found) is null ? download.SelectAsync(found) : default);
        if (!opened.IsOk)
        {
            download.Reset();
            return opened.Error;
        }

        await using ObjectReader reader = opened.Value;
        if (FindRedirect(reader) is { } location)
        {
            download.Reset();
            if (EncryptionHeaders.Open(call, reader.Description) is { } refused)
            {
                return refused;
            }

            WebsiteRedirect.Write(call, StatusCodes.Status301MovedPermanently, location);
            return null;
        }

        return await download.SendAsync(reader);
    }

    /// <summary>Responds with a whole object and an error status.</summary>
    public Task<S3Error?> SendErrorDocumentAsync(S3Call call, string key, int status)
    {
        call.ForgetHeaders();
        Array.ForEach(ConditionHeaders, name => call.Request.Headers.Remove(name));
        call.ResetResponse();
        call.Response.StatusCode = status;
        return SendAsync(call, key);
    }

    /// <summary>Returns null if an object exists and the visitor may read it.</summary>
    public async Task<S3Error?> CheckAsync(S3Call call, string key)
    {
        S3Result<ObjectReader> opened = await OpenAsync(call, key, ReadRange.Nothing);
        await using ObjectReader? reader = opened.Value;
        return opened.Error;
    }

    // If every object with this key would be public, a 404 reveals nothing. If access depends on the object's tags or ACL, it would
    // distinguish private objects from missing ones, so the S3 API's rule applies: only those who may list the bucket get a 404.
    private static S3Error DescribeFailure(S3Call call, S3Error error) =>
        error.Code != S3Error.NoSuchKey.Code ? error
        : call.Stored is null ? S3Error.NoSuchKey
        : RequestErrors.Complete(call, S3Error.NoSuchKey);

    private static string? FindRedirect(ObjectReader reader) =>
        reader.Description.Metadata.FirstOrDefault(header => header.Key == StoredHeaders.RedirectLocation).Value;

    private async Task<S3Result<ObjectReader>> OpenAsync(S3Call call, string key, RangeSelector select)
    {
        call.Address = call.Address with { Key = key };
        call.Stored = null;
        S3Error? error = ObjectKey.Check(key)
            ?? await AccessInputs.CompleteAsync(call, call.Authenticator, s3.Authorize(call), s3, static (same, api) => api.Authorize(same))
            ?? await call.Memory.ReserveAsync(call, call.Store.Transfers.Opening);
        if (error is not null)
        {
            return DescribeFailure(call, error);
        }

        ObjectResult<ObjectReader> result = await call.Store.OpenAsync(call.BucketRef, key, null, select, call.Cancellation);
        ObjectReader? toDispose = result.Value;
        try
        {
            error = result.IsOk ? AccessInputs.Confirm(call, result.Value.Description) : result.Error.ToS3();
            if (error is not null)
            {
                return DescribeFailure(call, error);
            }

            toDispose = null;
            return result.Value!;
        }
        finally
        {
            await (toDispose?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
