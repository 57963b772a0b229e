using System.Security.Cryptography;
using Cairn.Admin.Calls;
using Cairn.Admin.Sts.OpenId;
using Cairn.Client.Admin;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;
using Cairn.Http.Hosting;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Routing.Sessions;

/// <summary>Signs people in to the console through an identity provider.</summary>
/// <remarks>
/// The provider sends the browser back to the console's page, whose script then posts the code: a strict cookie does not come with a
/// redirect from another site.
/// </remarks>
internal static class OpenIdOperations
{
    /// <summary>The path that MinIO's console has, so that a client registered for it goes on working.</summary>
    private const string ReturnPath = "/oauth_callback";

    private const string Cookie = "cairn-sign-in";

    /// <summary>Hexadecimal digits: 256 bits.</summary>
    private const int SecretLength = 64;

    /// <summary>Enough to find a password and a second factor.</summary>
    private static readonly TimeSpan VisitTime = TimeSpan.FromMinutes(15);

    public static Task<S3Error?> ListAsync(AdminCall call) => call.AnswerAsync(
        [.. ProvidersOf(call).Select(provider => new ProviderReport(provider.Name, provider.Options.DisplayName))],
        IdentityJson.Default.ProviderReportArray);

    public static async Task<S3Error?> BeginAsync(AdminCall call)
    {
        if (ProvidersOf(call).FirstOrDefault(known => known.Name == call.Query("name")) is not { } provider)
        {
            return S3Error.InvalidArgument.Because(
                "The parameter 'name' must be the name of an identity provider that is configured on this node.");
        }

        string secret = RandomNumberGenerator.GetHexString(SecretLength);
        ProviderVisit visit = await FlowOf(call, provider, secret).BeginAsync(call.Cancellation);
        call.Request.Response.Cookies.Append(Cookie, secret, new CookieOptions(OptionsOf(call)) { MaxAge = VisitTime });
        return await call.AnswerAsync(visit, IdentityJson.Default.ProviderVisit);
    }

    public static async Task<S3Error?> FinishAsync(AdminCall call)
    {
        if (await SessionOperations.ReadAsync(call, IdentityJson.Default.ProviderReturn) is not { Code.Length: > 0 } returned)
        {
            return S3Error.InvalidRequest.Because(
                "The request body must contain the code and the state that the identity provider returned.");
        }

        CodeFlow? flow = call.Request.Request.Cookies[Cookie] is { Length: SecretLength } secret
            ? ProvidersOf(call).Select(provider => FlowOf(call, provider, secret)).FirstOrDefault(begun => begun.State == returned.State)
            : null;
        if (flow is null)
        {
            return S3Error.AccessDenied.Because("This sign-in was not started in this browser, or took too long. Sign in again.");
        }

        FederatedUser user = await flow.FinishAsync(returned, call.Cancellation);
        call.Request.Response.Cookies.Delete(Cookie, OptionsOf(call));
        return await call.Services.SignIn!.SignInAsync(call.Request, user) ?? await SessionOperations.GetAsync(call);
    }

    // A provider that serves its documents only for a token, as Kubernetes does, has no sign-in page.
    private static IEnumerable<OpenIdProvider> ProvidersOf(AdminCall call) =>
        (call.Services.SignIn?.Providers ?? []).Where(provider => provider.Options.TokenPath is null);

    private static CookieOptions OptionsOf(AdminCall call) => SessionCookie.OptionsOf(call.Request.Request);

    private static CodeFlow FlowOf(AdminCall call, OpenIdProvider provider, string secret)
    {
        HttpRequest request = call.Request.Request;
        string origin = $"{TrustedProxies.GetLinkScheme(request)}://{request.Headers.Host}";
        return new CodeFlow(provider, secret, origin + call.Request.Options.ConsoleRoot.Path + ReturnPath);
    }
}
