using Cairn.Http.Errors;
using Cairn.S3.Pipeline;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.Calls;

/// <summary>Stores an object for a user whose SQL statement has produced it.</summary>
/// <remarks>
/// Invariant: the upload is a PutObject request that passes through the pipeline of the S3 API, and only its signature
/// is not verified again. Policies, limits, quotas, encryption, locks and the audit log thus apply as to the user's own
/// PUT.
/// </remarks>
public sealed class UserUploads(RequestPipeline requests, S3Endpoint s3)
{
    /// <summary>
    /// Policy conditions and the audit log read these. No other header of the statement may affect the object.
    /// </summary>
    private static readonly string[] KeptHeaders =
        ["Authorization", "Referer", "User-Agent", "X-Amz-Date", "X-Forwarded-For"];

    /// <exception cref="S3Exception">The request has failed.</exception>
    internal async Task PutAsync(
        S3Call caller, string key, string contentType, Stream content, CancellationToken cancellationToken)
    {
        DefaultHttpContext http = new() { RequestAborted = cancellationToken };
        http.Connection.RemoteIpAddress = caller.Http.Connection.RemoteIpAddress;
        http.Features.Set(caller.Http.Features.Get<ITlsHandshakeFeature>());
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget =
            $"/{Uri.EscapeDataString(caller.Bucket)}/{Uri.EscapeDataString(key).Replace("%2F", "/")}";
        http.Request.Method = HttpMethods.Put;
        http.Request.IsHttps = caller.Request.IsHttps;
        http.Request.ContentType = contentType;
        http.Request.ContentLength = content.Length;
        http.Request.Body = content;
        foreach (string name in KeptHeaders.Where(caller.Request.Headers.ContainsKey))
        {
            http.Request.Headers[name] = caller.Request.Headers[name];
        }

        Endpoint endpoint = new(s3, caller);
        await requests.HandleAsync(http, endpoint);
        if (endpoint.Call?.Error is { } error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new S3Exception(error);
        }

        if (endpoint.Call is null)
        {
            throw new S3Exception(S3Error.InvalidUri);
        }
    }

    /// <summary>The S3 API for one request whose signer is already known.</summary>
    private sealed class Endpoint(S3Endpoint inner, S3Call caller) : IRequestEndpoint
    {
        public S3Call? Call { get; private set; }

        public bool IsSignedInBody => true;

        public bool UsesDrives => true;

        public S3Error? Route(S3Call call)
        {
            Call = call;
            call.Signature = caller.Signature with { Payload = default, Chunks = null };
            call.SignedService = caller.SignedService;
            call.IsSourceHidden = caller.IsSourceHidden;

            // Without a key, the same request would create a bucket.
            return inner.Route(call) ?? (call.Operation?.Name == "PutObject" ? null : S3Error.InvalidUri);
        }

        public S3Error? Authorize(S3Call call) => inner.Authorize(call);

        public Task<S3Error?> RunAsync(S3Call call) => inner.RunAsync(call);

        public S3Error Complete(S3Call call, S3Error error) => inner.Complete(call, error);

        public Task WriteErrorAsync(S3Call call, S3Error error) => Task.CompletedTask;
    }
}
