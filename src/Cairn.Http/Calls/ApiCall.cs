using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Resources;
using Cairn.Security.Identities;
using Cairn.Security.Limits;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Cairn.Http.Calls;

/// <summary>The state of one request that all protocols share: its target, signature, body and outcome.</summary>
/// <remarks>Authentication, request bodies, the audit log, metrics and the trace need nothing else from a request.</remarks>
public abstract class ApiCall(HttpContext http, string requestId, TimeProvider time) : IDisposable
{
    /// <summary>The service name in the signatures of S3 and admin requests.</summary>
    public const string OwnService = "s3";

    private HeaderList? _headers;

    public HttpContext Http { get; } = http;

    public HttpRequest Request { get; } = http.Request;

    public HttpResponse Response { get; } = http.Response;

    public string RequestId { get; } = requestId;

    public RawTarget Target { get; set; }

    /// <summary>The bucket and the key; each is empty if the request names none.</summary>
    public S3Address Address { get; set; } = new("", "", IsVirtualHost: false);

    public S3Query Query { get; set; } = S3Query.Empty;

    /// <summary>Null if the port has no connection limit.</summary>
    public ConnectionSlot? Connection { get; } = http.Features.Get<ConnectionSlot>();

    public RequestSignature Signature
    {
        get;
        set
        {
            field = value;
            if (value.Signer is not null)
            {
                Connection?.NoteAuthenticated();
            }
        }
    } = RequestSignature.Anonymous;

    /// <summary>The service name that the signature must contain.</summary>
    public string SignedService { get; set; } = OwnService;

    /// <summary>The body's SHA-256 in hexadecimal if the body was read before the signature was verified; otherwise null.</summary>
    public string? BodyHash { get; set; }

    /// <summary>The users that were loaded for this request; null if the cached ones are used.</summary>
    public IdentityDirectory? Identities { get; set; }

    /// <summary>An access key that cannot be verified until its users have been loaded.</summary>
    public string KeyToLoad { get; set; } = "";

    /// <summary>The body, once it has been read as a document; null until then.</summary>
    public ReadOnlyMemory<byte>? Document { get; set; }

    /// <summary>The most recent authorization decision, with the policy and statement that decided it.</summary>
    public AccessDecision Decision { get; set; }

    /// <summary>The error that the request ended with; null if it succeeded or is still running.</summary>
    public S3Error? Error { get; set; }

    /// <summary>The timestamp at which the first byte of the response was sent; 0 until then.</summary>
    public long AnsweredAt { get; set; }

    /// <summary>The number of body bytes received, without chunk framing.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>The whole body has been read from the connection.</summary>
    public bool IsBodyRead { get; set; }

    /// <summary>The rate limits of this request; null if it has none.</summary>
    public Throttle? Throttle { get; set; }

    public string Bucket => Address.Bucket;

    public string Key => Address.Key;

    public CancellationToken Cancellation => Http.RequestAborted;

    /// <summary>All headers. They are collected once, since each walk through the framework's own list allocates.</summary>
    public HeaderList Headers => _headers ??= new HeaderList(Request.Headers);

    /// <summary>An x-amz-* header, or the parameter of a presigned link that stands for it; null when absent.</summary>
    public string? Header(string name)
    {
        if (Request.Headers.TryGetValue(name, out StringValues values))
        {
            return values.ToString();
        }

        return Signature.IsInQuery ? Query.FindHeader(name) : null;
    }

    public TimeProvider Time { get; } = time;

    public abstract ApiOptions Options { get; }

    /// <summary>The requested operation; null if the request matches none.</summary>
    public abstract IApiOperation? Row { get; }

    public string? OperationName => Row?.Name;

    public bool IsAdministration => Row is { IsAdministration: true };

    /// <summary>Clients use the request to find out which region to sign for, so any region is accepted.</summary>
    public abstract bool IsRegionDiscovery { get; }

    /// <summary>The request names several objects and is authorized for each of them separately.</summary>
    public abstract bool IsAuthorizedByKey { get; }

    /// <summary>Null if there is no audit log.</summary>
    public abstract AuditEntry? Audit { get; }

    /// <summary>Returns the MD5 combiner for a body of this length.</summary>
    public abstract Md5Combiner GetMd5(long? length);

    /// <summary>Returns the SHA-256 combiner for a body of this length, or null if it is hashed alone.</summary>
    public abstract Sha256Combiner? FindSha256(long length);

    /// <summary>Waits until the request's bandwidth limits, if any, allow this many bytes.</summary>
    public ValueTask PaceAsync(long bytes) => Throttle?.PaceAsync(bytes, Cancellation) ?? ValueTask.CompletedTask;

    /// <summary>Applies the request's bandwidth limits, if any, to the body of the response.</summary>
    public void PaceResponse()
    {
        if (Throttle is { Bandwidth: not null })
        {
            IHttpResponseBodyFeature body = Http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
            Http.Features.Set<IHttpResponseBodyFeature>(new WrappedResponse(body, new PacedWriter(body.Writer, Throttle)));
        }
    }

    /// <summary>Discards the cached header list. Call this before changing the request's headers.</summary>
    public void ForgetHeaders()
    {
        _headers?.Dispose();
        _headers = null;
    }

    public virtual void Dispose()
    {
        ForgetHeaders();
        GC.SuppressFinalize(this);
    }
}
