using System.Net;
using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Pipeline;
using Cairn.S3.Requests;
using Cairn.S3.Routing;
using Cairn.S3.Settings;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Cairn.S3.Websites;

/// <summary>Serves buckets as static websites. The host name selects the bucket, so each website has its own origin.</summary>
/// <remarks>
/// Steps: the first of these that applies is the response: (1) a routing rule without an error code; (2) the object or index
/// document; (3) a redirect that adds a missing trailing slash; (4) a routing rule for the error; (5) the error document.
/// Invariants: every visitor is anonymous, and the query never selects an operation or a version.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class WebsiteEndpoint(RequestPipeline requests, S3Endpoint s3, IEnumerable<string> domains) : IRequestEndpoint
{
    private static readonly S3Error UnknownHost = S3Error.NoSuchBucket.Because(
        "No bucket matches this host name. Use BUCKET.DOMAIN with a domain from --website-domain, or name the bucket after the host.");

    /// <summary>Browsers resolve all names below localhost themselves, so a website can be tried without DNS.</summary>
    private readonly HostStyle _hosts = new([.. domains, "localhost"]);

    private readonly WebsiteObjects _objects = new(s3);

    public bool UsesDrives => true;

    public Task HandleAsync(HttpContext context)
    {
        // This removes all credentials. Browsers also send the console's cookie to the other ports of its host.
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        request.RawTarget = request.RawTarget.Split('?', 2)[0];
        request.Headers.Authorization = default;
        request.Headers.Cookie = default;
        return requests.HandleAsync(context, this);
    }

    public S3Error? Route(S3Call call)
    {
        if (call.Request.Method is not ("GET" or "HEAD" or "OPTIONS"))
        {
            return S3Error.MethodNotAllowed.WithHeader("Allow", "GET, HEAD, OPTIONS");
        }

        string host = call.Request.Headers.Host.ToString();
        string bucket = _hosts.FindBucket(host) ?? host.Split(':')[0].TrimEnd('.').ToLowerInvariant();
        if (!BucketName.IsValid(bucket))
        {
            return UnknownHost;
        }

        if (!S3Address.TryParse(bucket, call.Target.Path, out S3Address address))
        {
            return S3Error.InvalidUri;
        }

        call.Address = address;
        call.Match = OperationTable.Match(call.Request.Method, ResourceLevel.Object, call.Query, hasCopySource: false);
        return null;
    }

    /// <summary>Checks only that the website exists. Each object is authorized when it is read.</summary>
    public S3Error? Authorize(S3Call call) =>
        call.BucketModel.Problem ?? (call.BucketModel.Owner is null ? UnknownHost : call.BucketModel.Website.Error);

    public async Task<S3Error?> RunAsync(S3Call call)
    {
        if (CorsAnswer.IsPreflight(call))
        {
            return Authorize(call) ?? await CorsAnswer.HandlePreflightAsync(call);
        }

        (WebsiteModel website, string key) = (call.BucketModel.Website.Value!, call.Key);
        if (website.FindRule(key, errorStatus: null) is { } rule) // (1)
        {
            WebsiteRedirect.ByRule(call, rule, key);
            return null;
        }

        S3Error? error = await _objects.SendAsync(call, IsFolder(key) ? key + website.IndexSuffix : key); // (2)
        return error is null || error == S3Error.ClientDisconnected ? error : await HandleErrorAsync(call, website, key, error);
    }

    public S3Error Complete(S3Call call, S3Error error) =>
        error == S3Error.NotModified ? error : error.WithHeader("x-amz-error-code", error.Code);

    public async Task WriteErrorAsync(S3Call call, S3Error error)
    {
        string title = $"{error.Status} {ReasonPhrases.GetReasonPhrase(error.Status)}";
        KeyValuePair<string, string>[] facts =
        [
            new("Code", error.Code), new("Message", error.Message), new("BucketName", call.Bucket), new("Key", call.Key),
            .. error.Details, new("RequestId", call.RequestId),
        ];
        string items = string.Concat(
            facts.Where(fact => fact.Value.Length > 0).Select(fact => $"<li>{fact.Key}: {WebUtility.HtmlEncode(fact.Value)}</li>\n"));
        byte[] page = Encoding.UTF8.GetBytes(
            $"<!DOCTYPE html>\n<html lang=\"en\">\n<title>{title}</title>\n<h1>{title}</h1>\n<ul>\n{items}</ul>\n</html>\n");
        call.Response.ContentType = "text/html; charset=utf-8";
        call.Response.ContentLength = page.Length;
        await call.Response.BodyWriter.WriteAsync(page, call.Cancellation);
    }

    private static bool IsFolder(string key) => key.Length == 0 || key.EndsWith('/');

    private static bool IsMissingOrDenied(S3Error error) => error.Status is StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound;

    private async Task<S3Error?> HandleErrorAsync(S3Call call, WebsiteModel website, string key, S3Error error)
    {
        (S3Address requested, AccessDecision decision) = (call.Address, call.Decision);
        if (IsMissingOrDenied(error) && !IsFolder(key)) // (3)
        {
            if (await _objects.CheckAsync(call, $"{key}/{website.IndexSuffix}") is not { } indexError)
            {
                WebsiteRedirect.ToFolder(call, key);
                return null;
            }

            // Caches would remember a 404 for a page that is only unavailable.
            error = indexError.Status >= StatusCodes.Status500InternalServerError ? indexError : error;
        }

        S3Error? unanswered = error;
        if (website.FindRule(key, error.Status) is { } rule) // (4)
        {
            WebsiteRedirect.ByRule(call, rule, key);
            unanswered = null;
        }
        else if (IsMissingOrDenied(error) && website.ErrorKey is { } errorKey) // (5)
        {
            S3Error? failure = await _objects.SendErrorDocumentAsync(call, errorKey, error.Status);
            unanswered = failure is null ? null : error.With("ErrorDocument", $"The error document cannot be read ({failure.Code}).");
            call.Error = error;
        }

        // The audit log and the trace show the object that the visitor asked for.
        (call.Address, call.Decision) = (requested, decision);
        return unanswered;
    }
}
