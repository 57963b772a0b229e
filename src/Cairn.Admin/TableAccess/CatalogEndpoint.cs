using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.TableAccess;

/// <summary>The Iceberg catalog on the port of the S3 API, for engines that sign with version 4.</summary>
/// <remarks>
/// The body is read before the signature is verified, because clients of s3tables sign it without saying its hash in a header.
/// Invariant: only a signature in the header counts, and it covers the body if there is one.
/// </remarks>
public sealed class CatalogEndpoint(HostStyle hosts, AdminServices services) : IRequestEndpoint
{
    private const string TablesService = TableOperations.SignedService;

    /// <summary>In bytes. A schema of a thousand columns fits ten times; nobody has signed yet.</summary>
    private const int MaxBody = 1 << 20;

    public bool IsSignedInBody => true;

    /// <summary>No bucket has this name, but a bucket of a virtual host may have any key.</summary>
    public bool Matches(HttpContext context) =>
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.StartsWith(
            TableOperations.CatalogRoot, StringComparison.Ordinal)
        && hosts.FindBucket(context.Request.Headers.Host.ToString()) is null;

    public S3Error? Route(S3Call call)
    {
        if (call.Request.Headers.Authorization.ToString().Contains($"/{TablesService}/aws4_request", StringComparison.Ordinal))
        {
            call.SignedService = TablesService;
        }

        return null;
    }

    public S3Error? Authorize(S3Call call) => null;

    public async Task<S3Error?> RunAsync(S3Call call)
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(call, MaxBody);
        (RequestSignature signature, byte[] hash, S3Error? error) = await call.Authenticator.AuthenticateAsync(call, body);
        if ((error ?? Check(signature, hash, body)) is { } refusal)
        {
            return refusal;
        }

        call.Signature = signature;
        call.Request.Body = new MemoryStream(body.ToArray());
        return await RequestLimits.AdmitAsync(call, TableOperations.Authorize(call, services.Tables))
            ?? await AdminOperation.RunAsync(call, services);
    }

    public Task WriteErrorAsync(S3Call call, S3Error error)
    {
        call.Response.ContentType = "application/json";
        JsonObject problem = new() { ["message"] = error.Message, ["type"] = error.Code, ["code"] = error.Status };
        return call.Response.WriteAsync(new JsonObject { ["error"] = problem }.ToJsonString(), call.Cancellation);
    }

    private static S3Error? Check(RequestSignature signature, byte[] hash, ReadOnlyMemory<byte> body) => signature switch
    {
        { Mechanism: SignatureMechanism.HeaderV4, Payload.Hash: { } signed } =>
            signed.AsSpan().SequenceEqual(hash) ? null : S3Error.XAmzContentSha256Mismatch,
        { Mechanism: SignatureMechanism.HeaderV4 } when body.IsEmpty => null,
        _ => S3Error.AccessDenied.Because(
            "Use Signature Version 4 in the Authorization header, and sign the body. "
                + "To use a token, call /iceberg on the tables REST port."),
    };
}
