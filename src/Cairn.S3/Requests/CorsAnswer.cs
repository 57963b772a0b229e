using Cairn.Http.Errors;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cairn.S3.Requests;

/// <summary>Tells browsers what pages of other origins may do with a bucket.</summary>
/// <remarks>
/// A preflight carries no signature and asks for nothing but the rules, so that it is answered before anybody is
/// authenticated: the link that a page will use is signed for another method.
/// See: "CORS protocol" in the Fetch standard.
/// </remarks>
public static class CorsAnswer
{
    /// <summary>Far above what a page sends; each is compared with every rule, for anybody who asks.</summary>
    private const int MaxHeaders = 100;

    private static readonly StringValues Vary =
        new("Origin, Access-Control-Request-Headers, Access-Control-Request-Method");

    /// <summary>Adds the headers by which a page may read this answer, be it a success or an error.</summary>
    public static void Write(S3Call call)
    {
        if (FindRules(call) is not { } cors || HttpMethods.IsOptions(call.Request.Method))
        {
            return;
        }

        // Also for requests without an origin: a cache must not give their answers to a page.
        call.Response.Headers.Vary = Vary;
        string origin = call.Request.Headers.Origin.ToString();
        string method = (string?)call.Request.Headers.AccessControlRequestMethod ?? call.Request.Method;
        if (origin.Length > 0 && cors.Find(origin, method, [], out bool isAny) is { } rule)
        {
            Write(call.Response.Headers, rule, isAny ? "*" : origin);
        }
    }

    /// <summary>Whether a browser asks what it may send. The service itself has no rules.</summary>
    public static bool IsPreflight(S3Call call) => HttpMethods.IsOptions(call.Request.Method) && call.Bucket.Length > 0;

    /// <summary>Answers OPTIONS.</summary>
    public static Task<S3Error?> HandlePreflightAsync(S3Call call) => Task.FromResult(AnswerPreflight(call));

    // The default is for buckets only. The port of the console, where a cookie signs requests, has none.
    private static CorsRules? FindRules(S3Call call) =>
        call.BucketModel.Cors ?? (call.Bucket.Length > 0 && call.Authenticator.Cookie is null ? call.Options.DefaultCors : null);

    private static S3Error? AnswerPreflight(S3Call call)
    {
        if (call.BucketModel.Problem is { } problem)
        {
            return problem;
        }

        string origin = call.Request.Headers.Origin.ToString();
        string method = call.Request.Headers.AccessControlRequestMethod.ToString();
        if (origin.Length == 0)
        {
            return S3Error.BadRequest.Because("Insufficient information. Origin request header needed.");
        }

        if (method.Length == 0)
        {
            return S3Error.BadRequest.Because("Invalid Access-Control-Request-Method: null");
        }

        if (FindRules(call) is not { } cors)
        {
            return Refuse(call, method, "CORSResponse: CORS is not enabled for this bucket.");
        }

        string[] headers = call.Request.Headers.AccessControlRequestHeaders.ToString()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        call.Response.Headers.Vary = Vary;
        if (headers.Length > MaxHeaders || cors.Find(origin, method, headers, out bool isAny) is not { } rule)
        {
            return Refuse(
                call,
                method,
                "CORSResponse: This CORS request is not allowed. This is usually because the evalution of Origin, request method / "
                + "Access-Control-Request-Method or Access-Control-Request-Headers are not whitelisted by the resource's CORS spec.");
        }

        Write(call.Response.Headers, rule, isAny ? "*" : origin);
        if (headers.Length > 0)
        {
            call.Response.Headers.AccessControlAllowHeaders = string.Join(", ", headers).ToLowerInvariant();
        }

        call.Response.ContentLength = 0;
        return null;
    }

    private static S3Error Refuse(S3Call call, string method, string message) => S3Error.AccessForbidden
        .Because(message)
        .With("Method", method)
        .With("ResourceType", call.Key.Length == 0 ? "BUCKET" : "OBJECT");

    private static void Write(IHeaderDictionary headers, CorsRule rule, string origin)
    {
        headers.AccessControlAllowOrigin = origin;
        headers.AccessControlAllowMethods = rule.MethodList;
        // Browsers refuse the two together.
        if (origin != "*")
        {
            headers.AccessControlAllowCredentials = "true";
        }

        if (rule.Exposed is not null)
        {
            headers.AccessControlExposeHeaders = rule.Exposed;
        }

        if (rule.MaxAge is not null)
        {
            headers.AccessControlMaxAge = rule.MaxAge;
        }
    }
}
