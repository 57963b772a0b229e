using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Hosting;
using Cairn.Security.Eras;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Authentication;

/// <summary>The cookie by which a browser is signed in to the web console: a temporary access key and its session token.</summary>
/// <remarks>
/// Purpose: any node opens the token, none stores it, and it ends with whoever asked for it, as all temporary keys do. Its secret key never
/// leaves the server.
/// Invariants: scripts cannot read it, and browsers send it with no request of another site. Tokens of other temporary keys do not count,
/// since they stand in links that are given away.
/// </remarks>
/// <param name="name">Differs between stores: a browser sends a host's cookies to all its ports.</param>
public sealed class SessionCookie(string name)
{
    /// <summary>Base64url has none, nor have access keys.</summary>
    private const char Separator = '.';

    /// <summary>Browsers drop a cookie above 4,096 bytes, its name included. The rest of a longer value is in a second cookie.</summary>
    private const int MaxLength = 4040;

    private string RestName => name + "-2";

    /// <summary>Nobody is signed in, or not any more.</summary>
    public static S3Error NotSignedIn { get; } = new S3Error(
        "NotSignedIn", StatusCodes.Status401Unauthorized, "You are not signed in, or your session has ended. Sign in to continue.")
        .WithHeader("WWW-Authenticate", "Cookie");

    /// <summary>Finds out who is signed in; nobody is no valid answer here.</summary>
    public S3Error? Authenticate(ApiCall call, CredentialDirectory directory, out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        if (!TryRead(call.Request, out string accessKey, out string token))
        {
            return NotSignedIn;
        }

        switch (directory.FindSession(accessKey, token, call.Identities, out Signer? signer))
        {
            case KeyLookup.NotLoaded:
                return Authenticator.Demand(call, accessKey);
            case KeyLookup.Unavailable:
                return S3Error.ServiceUnavailable.Because(CredentialEras.Unread);
            case KeyLookup.Found when signer is { Identity.Session.IsOfConsole: true }:
                signature = new RequestSignature(signer.Identity, SignatureMechanism.Cookie, default, null) { Signer = signer };
                return null;
            default:
                return NotSignedIn;
        }
    }

    /// <summary>
    /// What lets a session of root itself go on where the identities cannot be read: the console is needed most when drives are away. Null
    /// for all others.
    /// </summary>
    public IdentityDirectory? FindRoot(ApiCall call, CredentialDirectory directory)
    {
        if (directory.Identities is not { } identities || !TryRead(call.Request, out string accessKey, out string token))
        {
            return null;
        }

        return new[] { identities.LastKnown, identities.RootAlone }.FirstOrDefault(known =>
            known is not null
            && directory.FindSession(accessKey, token, known, out Signer? signer) == KeyLookup.Found
            && signer is { IsUnlimited: true, Identity: { Account.IsStore: true, Session.IsOfConsole: true } });
    }

    /// <summary>Has the browser keep a session until it is closed.</summary>
    public void Set(ApiCall call, SessionKeys keys)
    {
        string value = $"{keys.Credential.AccessKey}{Separator}{keys.Credential.SessionToken}";
        call.Response.Cookies.Append(name, value[..Math.Min(value.Length, MaxLength)], OptionsOf(call.Request));
        if (value.Length > MaxLength)
        {
            call.Response.Cookies.Append(RestName, value[MaxLength..], OptionsOf(call.Request));
        }
        else
        {
            ClearRest(call);
        }
    }

    /// <summary>Has the browser forget it.</summary>
    public void Clear(ApiCall call)
    {
        call.Response.Cookies.Delete(name, OptionsOf(call.Request));
        ClearRest(call);
    }

    private void ClearRest(ApiCall call)
    {
        if (call.Request.Cookies.ContainsKey(RestName))
        {
            call.Response.Cookies.Delete(RestName, OptionsOf(call.Request));
        }
    }

    private bool TryRead(HttpRequest request, out string accessKey, out string token)
    {
        string[] parts = (request.Cookies[name] + request.Cookies[RestName]).Split(Separator);
        (accessKey, token) = parts.Length == 2 ? (parts[0], parts[1]) : ("", "");
        return accessKey.Length > 0 && token.Length > 0;
    }

    // A proxy may have taken TLS off. Whoever lies about it harms only himself.
    public static CookieOptions OptionsOf(HttpRequest request) => new()
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Path = "/",
        Secure = TrustedProxies.GetLinkScheme(request) == "https",
    };
}
