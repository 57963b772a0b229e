using Cairn.Admin.Calls;
using Cairn.Admin.Metrics;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Requests;
using Cairn.Security.Identities;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.Routing;

/// <summary>Metrics for monitors that come and ask, on the port of the S3 API and on one of their own.</summary>
/// <remarks>
/// Invariants: unless the operator opened them, metrics are for those who may ask for them: by a bearer token or by a signature in the
/// header. minio is a bucket name like any other, so its paths are taken for metrics only from those who send a bearer token, which
/// no client of S3 does; from others when metrics are open.
/// </remarks>
public sealed class MetricsEndpoint(HostStyle hosts, AdminServices services, CredentialDirectory directory, bool isOpen)
    : IRequestEndpoint
{
    private const string Bearer = "Bearer ";

    /// <summary>The operation of a path.</summary>
    public Func<ReadOnlySpan<char>, AdminOperation?> Find { get; init; } = MetricsTable.Find;

    /// <summary>Only here do bearer tokens count.</summary>
    public bool IsSignedInBody => true;

    /// <summary>Whether a request to the port of the S3 API is for metrics.</summary>
    public bool Matches(HttpContext context)
    {
        ReadOnlySpan<char> target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        bool isOfMinio = target.StartsWith(MetricsTable.SecondRoot, StringComparison.Ordinal) || IsAt(target, MetricsTable.ThirdRoot);
        return (isOfMinio || IsAt(target, MetricsTable.OwnPath))
            && (!isOfMinio || IsMeant(context.Request))
            && hosts.FindBucket(context.Request.Headers.Host.ToString()) is null;
    }

    public S3Error? Route(S3Call call) => null;

    public S3Error? Authorize(S3Call call)
    {
        AdminOperation? operation = Find(call.Target.Path);
        call.OtherOperation = operation;
        S3Error? denied = isOpen ? null : Authenticate(call) ?? Check(call, operation);
        return denied is not null ? denied
            : operation is null ? AdminOperation.Unknown.Because("There are no metrics at this address.")
            : call.Request.Method != operation.Method ? S3Error.MethodNotAllowed
            : null;
    }

    public Task<S3Error?> RunAsync(S3Call call) => AdminOperation.RunAsync(call, services);

    public Task WriteErrorAsync(S3Call call, S3Error error) => AdminTable.Protocol.WriteErrorAsync(call, error);

    private static bool IsAt(ReadOnlySpan<char> target, string path) =>
        target.StartsWith(path, StringComparison.Ordinal) && (target.Length == path.Length || target[path.Length] is '/' or '?');

    private bool IsMeant(HttpRequest request) => request.Headers.Authorization.ToString() is { Length: > 0 } authorization
        ? authorization.StartsWith(Bearer, StringComparison.Ordinal)
        : isOpen && HttpMethods.IsGet(request.Method) && !request.Query.ContainsKey("X-Amz-Signature")
            && !request.Query.ContainsKey("Signature");

    private S3Error? Authenticate(S3Call call)
    {
        string authorization = call.Request.Headers.Authorization.ToString();
        if (!authorization.StartsWith(Bearer, StringComparison.Ordinal))
        {
            S3Error? error = call.Authenticator.Authenticate(call, out RequestSignature signature);
            call.Signature = signature;
            return error ?? (signature.Mechanism == SignatureMechanism.HeaderV4 ? null : S3Error.AccessDenied.Because(
                "Metrics require a bearer token from 'mc admin prometheus generate', or Signature Version 4 in the Authorization header."));
        }

        S3Error? refused = MetricsToken.Verify(call, authorization[Bearer.Length..].Trim(), directory, out Signer? signer);
        if (signer is not null)
        {
            call.Signature = RequestSignature.Anonymous with { Identity = signer.Identity, Signer = signer };
        }

        return refused;
    }

    /// <summary>Metrics tell of the whole store: they are for its own account, as all of its administration.</summary>
    private static S3Error? Check(S3Call call, AdminOperation? operation) => call.Signature.Identity.Account.IsStore
        ? call.Authorize(operation?.Action ?? AdminOperation.NoAction, bucket: "", key: "")
        : S3Error.AccessDenied.Because("Only the store's own account can read metrics.");
}
