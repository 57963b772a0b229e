using System.Text;
using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.Sts;

/// <summary>AWS's token service (STS), on the port of the S3 API: it gives temporary keys.</summary>
/// <remarks>
/// Steps: (1) the form in the body, which says what is asked for; (2) the signature, where the operation needs one; (3) the
/// operation. The body comes first, because AWS's clients sign it here without saying its hash in a header.
/// Invariants: only a signature in the header gives keys. A link that somebody was given can at most say whose it is.
/// </remarks>
public sealed class StsEndpoint(HostStyle hosts, StsServices? services) : IRequestEndpoint
{
    private const string Service = "sts";
    private const string Version = "2011-06-15";

    /// <summary>In bytes. The longest web identity token that AWS takes has 20,000 characters; nobody has signed yet.</summary>
    private const int MaxForm = 64 << 10;

    public bool IsSignedInBody => true;

    /// <summary>Whether a request is for the token service: it goes to the service itself and names an action.</summary>
    public bool Matches(HttpContext context)
    {
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (target.Length > 1 && target[1] != '?')
        {
            return false;
        }

        HttpRequest request = context.Request;
        bool isPreflight = HttpMethods.IsOptions(request.Method) && request.Headers.AccessControlRequestMethod == HttpMethods.Post;
        bool isForm = HttpMethods.IsPost(request.Method)
            && request.ContentType?.StartsWith("application/x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase) == true;
        return (isForm || isPreflight || target.Contains("Action=", StringComparison.Ordinal))
            && hosts.FindBucket(request.Headers.Host.ToString()) is null;
    }

    public S3Error? Route(S3Call call)
    {
        call.SignedService = Service;
        return null;
    }

    public S3Error? Authorize(S3Call call)
    {
        call.BucketModel = BucketModel.TokenService;
        CorsAnswer.Write(call);
        return null;
    }

    public async Task<S3Error?> RunAsync(S3Call call)
    {
        if (HttpMethods.IsOptions(call.Request.Method))
        {
            return await CorsAnswer.HandlePreflightAsync(call);
        }

        if (services is null)
        {
            return S3Error.NotImplemented.Because("This server has no users other than root.");
        }

        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(call, MaxForm); // (1)
        if (!S3Query.TryParse($"{call.Target.Query}&{Encoding.UTF8.GetString(body.Span)}", out S3Query parameters))
        {
            return StsErrors.ValidationError.Because("The form or the query string is not valid URL-encoded text.");
        }

        S3Error? error = Find(parameters, out StsOperation? operation);
        call.OtherOperation = operation;
        error ??= operation!.IsSigned ? await AuthenticateAsync(call, operation, body) : null; // (2)
        return error ?? await operation!.Handler!(new StsCall(call, parameters, services)); // (3)
    }

    public S3Error Complete(S3Call call, S3Error error) => StsErrors.Translate(error);

    public Task WriteErrorAsync(S3Call call, S3Error error) => StsXml.WriteErrorAsync(call, error);

    private static S3Error? Find(S3Query parameters, out StsOperation? operation)
    {
        operation = null;
        if (parameters.FindText("Action") is not { } action)
        {
            return StsErrors.MissingAction;
        }

        operation = StsTable.Find(action);
        return operation is null || parameters.FindText("Version") is not (null or Version)
            ? StsErrors.InvalidAction.Because($"Could not find operation {action} for version {parameters.FindText("Version")}")
            : operation.Handler is null ? S3Error.NotImplemented.Because($"{action} is not implemented.")
            : null;
    }

    private static async Task<S3Error?> AuthenticateAsync(S3Call call, StsOperation operation, ReadOnlyMemory<byte> body)
    {
        (RequestSignature signature, byte[] hash, S3Error? error) = await call.Authenticator.AuthenticateAsync(call, body);
        error ??= Check(signature, operation, hash);
        call.Signature = error is null ? signature : RequestSignature.Anonymous;
        return error ?? await RequestLimits.AdmitAsync(call);
    }

    private static S3Error? Check(RequestSignature signature, StsOperation operation, byte[] hash) => signature switch
    {
        { Mechanism: SignatureMechanism.None } => StsErrors.MissingAuthenticationToken,
        { Payload: { Mode: PayloadMode.Hash, Hash: { } signed } } when !signed.AsSpan().SequenceEqual(hash) =>
            S3Error.XAmzContentSha256Mismatch,
        { Mechanism: SignatureMechanism.HeaderV4, Payload.Mode: PayloadMode.Hash } => null,
        { Mechanism: SignatureMechanism.QueryV4, Payload.Mode: PayloadMode.Hash }
            when operation.Name == nameof(Operations.GetCallerIdentity) => null,
        _ => S3Error.AccessDenied.Because("Use signature version 4 in the Authorization header, and sign the body."),
    };
}
