using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>One sign-in of a browser at an identity provider: the authorization code flow with PKCE.</summary>
/// <remarks>
/// Invariant: state, nonce and code verifier are hashes of one secret that only the browser keeps. So no node stores anything, any
/// node can finish the sign-in, and a code is worthless in another browser. Failure: an <see cref="S3Exception"/>.
/// See: OpenID Connect Core 1.0, section 3.1; RFC 7636 (PKCE); RFC 9207 (the parameter iss).
/// </remarks>
/// <param name="provider">Its first client is the console's.</param>
/// <param name="secret">Random, and new for each sign-in.</param>
/// <param name="returnAddress">Where the provider sends the browser back to; it accepts only addresses that it knows.</param>
internal sealed class CodeFlow(OpenIdProvider provider, string secret, string returnAddress)
{
    public string State => Derive("state");

    private string Client => provider.Options.Audiences[0];

    public async Task<ProviderVisit> BeginAsync(CancellationToken cancellationToken)
    {
        OpenIdConnectConfiguration known = await DiscoverAsync(cancellationToken);
        Dictionary<string, string?> query = new()
        {
            ["response_type"] = "code",
            ["client_id"] = Client,
            ["redirect_uri"] = returnAddress,
            ["scope"] = string.Join(' ', provider.Options.Scopes.Prepend("openid").Distinct()),
            ["state"] = State,
            ["nonce"] = Derive("nonce"),
            ["code_challenge"] = Hash(Derive("verifier")),
            ["code_challenge_method"] = "S256",
        };
        return new ProviderVisit(QueryHelpers.AddQueryString(known.AuthorizationEndpoint, query), State);
    }

    /// <summary>Trades the code for a token, and verifies that the token was made for this sign-in.</summary>
    public async Task<FederatedUser> FinishAsync(ProviderReturn returned, CancellationToken cancellationToken)
    {
        OpenIdConnectConfiguration known = await DiscoverAsync(cancellationToken);
        if (returned.Issuer is null ? known.AuthorizationResponseIssParameterSupported : returned.Issuer != known.Issuer)
        {
            throw new S3Exception(S3Error.AccessDenied.Because("The browser returned from a different identity provider. Sign in again."));
        }

        JsonWebToken token = OpenIdProviders.Read(await RedeemAsync(known, returned.Code, cancellationToken));
        bool isForThis =
            token.Audiences.Contains(Client) && token.TryGetPayloadValue("nonce", out string nonce) && nonce == Derive("nonce");
        (FederatedUser? user, S3Error? problem) = isForThis ? await provider.VerifyAsync(token, cancellationToken) : default;
        return user ?? throw new S3Exception(
            problem ?? StsErrors.InvalidIdentityToken.Because("The identity provider's token is for another sign-in. Sign in again."));
    }

    private static string Hash(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private string Derive(string purpose) => Hash($"{purpose}/{provider.Name}/{secret}");

    private S3Exception Unusable(string reason) =>
        new(StsErrors.IdpCommunicationError.Because($"The identity provider {provider.Name} {reason}"));

    private async Task<OpenIdConnectConfiguration> DiscoverAsync(CancellationToken cancellationToken)
    {
        OpenIdConnectConfiguration known = await provider.DiscoverAsync(cancellationToken)
            ?? throw Unusable("cannot be reached. Try again, or see the server log for the cause.");
        return IsUsable(known.AuthorizationEndpoint) && IsUsable(known.TokenEndpoint)
            ? known
            : throw Unusable("does not publish usable endpoints for browser sign-in. Use an access key.");

        bool IsUsable(string? address) => Uri.TryCreate(address, UriKind.Absolute, out Uri? uri)
            && (uri.Scheme == Uri.UriSchemeHttps || uri.Scheme == provider.Options.Configuration.Scheme);
    }

    private async Task<string> RedeemAsync(OpenIdConnectConfiguration known, string code, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = CreateTokenRequest(known, code);
        try
        {
            using HttpResponseMessage answer = await BoundedDocuments.Http.SendAsync(request, cancellationToken);
            using JsonDocument document = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellationToken));
            // The provider's own words are not passed on to somebody who is not signed in.
            return answer.IsSuccessStatusCode ? document.RootElement.GetProperty("id_token").GetString() ?? ""
                : document.RootElement.GetProperty("error").ValueEquals("invalid_grant")
                    ? throw new S3Exception(S3Error.AccessDenied.Because("This sign-in has expired or was already used. Sign in again."))
                    : throw Unusable("rejected this store's request. An operator should check the client ID and secret.");
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && failure
            is HttpRequestException or OperationCanceledException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw Unusable("did not return a token. Try again.");
        }
    }

    private HttpRequestMessage CreateTokenRequest(OpenIdConnectConfiguration known, string code)
    {
        HttpRequestMessage request = new(HttpMethod.Post, known.TokenEndpoint);
        Dictionary<string, string> form = new()
        {
            ["grant_type"] = "authorization_code", ["code"] = code, ["redirect_uri"] = returnAddress,
            ["code_verifier"] = Derive("verifier"),
        };
        ICollection<string> methods = known.TokenEndpointAuthMethodsSupported;
        if (provider.Options.ClientSecret is not { } clientSecret)
        {
            form["client_id"] = Client;
        }
        else if (methods.Count > 0 && !methods.Contains("client_secret_basic"))
        {
            (form["client_id"], form["client_secret"]) = (Client, clientSecret);
        }
        else
        {
            byte[] pair = Encoding.UTF8.GetBytes($"{Uri.EscapeDataString(Client)}:{Uri.EscapeDataString(clientSecret)}");
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(pair));
        }

        request.Content = new FormUrlEncodedContent(form);
        return request;
    }
}
