using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Requests;
using Cairn.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.Calls;

/// <summary>An admin API, on the port of the S3 API.</summary>
/// <remarks>
/// Invariants: a path without a row asks for an action that nobody has. Only a signature of version 4 in the header counts, and
/// it covers the body: a link that somebody was given must never administer anything. Failure: an error is a JSON document with
/// code and message.
/// </remarks>
public sealed class AdminEndpoint(HostStyle hosts, AdminServices services, AdminProtocol protocol) : IRequestEndpoint
{
    /// <summary>Whether the request is for the admin API: a bucket of a virtual host may have any key.</summary>
    public bool Matches(HttpContext context) =>
        protocol.FindRoot(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget) > 0
        && protocol.IsMeant?.Invoke(context.Request) != false
        && hosts.FindBucket(context.Request.Headers.Host.ToString()) is null;

    public S3Error? Route(S3Call call) => null;

    // Nobody who has no valid signature is told whether there is such an operation: it is looked up here, after the signature.
    public S3Error? Authorize(S3Call call)
    {
        ReadOnlySpan<char> path = call.Target.Path[protocol.FindRoot(call.Target.Path)..];
        AdminOperation? operation = protocol.Find(call.Request.Method, path, out bool hasPath);
        call.OtherOperation = operation;
        S3Error? denied = CheckSignature(call.Signature)
            ?? CheckAccount(call.Signature.Identity.Account, operation)
            ?? (operation is { IsAuthorizedByObject: true }
                ? null
                : AdminCall.Authorize(call, operation?.Action ?? AdminOperation.NoAction));
        if (denied is not null || operation is not null)
        {
            return denied;
        }

        return hasPath ? S3Error.MethodNotAllowed : protocol.Unknown(path.ToString());
    }

    public Task<S3Error?> RunAsync(S3Call call) => AdminOperation.RunAsync(call, services);

    public Task WriteErrorAsync(S3Call call, S3Error error) => protocol.WriteErrorAsync(call, error);

    /// <summary>Whatever its policies say, another account administers nothing but itself.</summary>
    private static S3Error? CheckAccount(Account account, AdminOperation? operation) =>
        account.IsStore || operation is { IsOfAccount: true }
            ? null
            : S3Error.AccessDenied.Because(
                "Your account can manage only its own users, groups, policies and access keys. "
                    + "Other operations require the store's own account.");

    private static S3Error? CheckSignature(RequestSignature signature) => signature switch
    {
        { Mechanism: SignatureMechanism.None } => S3Error.AccessDenied,
        { Mechanism: SignatureMechanism.HeaderV4, Payload.Mode: PayloadMode.Hash } => null,
        // Only on the console's port, where no link can make a change: those need a header.
        { Mechanism: SignatureMechanism.Cookie } => null,
        _ => S3Error.AccessDenied.Because(
            "The admin API requires Signature Version 4 in the Authorization header, and the signature must cover the body."),
    };
}
