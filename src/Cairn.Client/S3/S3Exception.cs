using System.Net;
using System.Xml;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>An answer of the server that is not a success.</summary>
public sealed class S3Exception : Exception
{
    private S3Exception(string message, HttpStatusCode status, string code, string requestId)
        : base(message)
    {
        Status = status;
        Code = code;
        RequestId = requestId;
    }

    public HttpStatusCode Status { get; }

    /// <summary>The S3 error code, such as NoSuchKey; the status's name where the answer had no body (HEAD).</summary>
    public string Code { get; }

    /// <summary>The server's name for the request; empty when it gave none.</summary>
    public string RequestId { get; }

    /// <summary>The server is busy or has failed, or the request came too slowly. The same request may succeed later.</summary>
    /// <remarks>
    /// The code decides too, because an error inside a response with status 200 has no status of its own.
    /// </remarks>
    public bool IsTransient => (int)Status is 408 or 429 or 500 or 502 or 503 or 504 || IsTransientCode(Code);

    /// <summary>
    /// Whether the credentials are unknown or have expired, so that every other request will fail too.
    /// </summary>
    public bool RejectsCredentials => Status == HttpStatusCode.Unauthorized || HasExpired(Code)
        || Code is "InvalidAccessKeyId" or "InvalidToken" or "InvalidTokenId";

    /// <summary>
    /// Whether an earlier attempt of the request may have been carried out. A condition may then have failed only
    /// because of that attempt, so read the object before you conclude that someone else wrote it.
    /// </summary>
    public bool MayHaveTakenEffect { get; internal set; }

    internal TimeSpan? RetryAfter { get; private init; }

    /// <summary>
    /// The region of the bucket, if the server refused the request because it was meant for another one.
    /// </summary>
    public string? BucketRegion { get; private init; }

    internal static bool IsTransientCode(string code) => code is "InternalError" or "ServiceUnavailable" or "SlowDown"
        or "RequestTimeout" or "Throttling" or "ThrottlingException" or "RequestLimitExceeded"
        or "ConditionalRequestConflict" or "OperationAborted";

    internal static S3Exception From(HttpResponseMessage response, string body)
    {
        XElement? error = TryParse(body);
        string code = Find("Code") ?? response.StatusCode.ToString();
        string message = Find("Message") ?? response.ReasonPhrase ?? code;
        bool isRedirect = (int)response.StatusCode is 301 or 302 or 307 or 308;
        string? region = null;
        if (isRedirect || code is "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException")
        {
            region = response.FindHeader("x-amz-bucket-region") ?? Find("Region");
        }

        // The name becomes part of a host name and of a signature.
        if (region is "" || region?.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-') == false)
        {
            region = null;
        }

        if (region is not null)
        {
            message = $"{message.TrimEnd('.')}. The bucket is in the region {region}.";
        }

        if (isRedirect && (Find("Endpoint") ?? FindServer(response.FindHeader("location"))) is { } endpoint)
        {
            message = $"{message.TrimEnd('.')}. The server redirects to {endpoint}.";
        }

        if (HasExpired(code))
        {
            message = $"{message.TrimEnd('.')}. Get new temporary credentials.";
        }

        string requestId = response.FindHeader("x-amz-request-id") ?? "";
        return new S3Exception($"{(int)response.StatusCode} {code}: {message}", response.StatusCode, code, requestId)
        {
            RetryAfter =
                response.Headers.RetryAfter?.Delta ?? (response.Headers.RetryAfter?.Date - response.Headers.Date),
            BucketRegion = region,
        };

        string? Find(string name) => error is null ? null : S3Xml.OptionalText(error, name);
    }

    internal static S3Exception From(HttpResponseMessage response, XElement error) =>
        From(response, error.ToString());

    private static bool HasExpired(string code) => code is "ExpiredToken" or "TokenRefreshRequired";

    // The rest of the URL may hold a signature.
    private static string? FindServer(string? url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed) && !parsed.IsFile
            ? $"{parsed.Scheme}://{parsed.Authority}"
            : null;

    private static XElement? TryParse(string body)
    {
        if (body.Length == 0)
        {
            return null;
        }

        try
        {
            using var reader = XmlReader.Create(new StringReader(body.TrimStart()));
            XElement root = XElement.Load(reader);
            return root.Name.LocalName == "Error" ? root : null;
        }
        catch (XmlException)
        {
            // Proxies answer in HTML; status and reason are all there is then.
            return null;
        }
    }
}
