using Cairn.Http.Errors;
using Cairn.Security.Policies;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>Verifies the tokens of one identity provider.</summary>
/// <remarks>
/// Invariants: only keys that the provider publishes count, and only with algorithms that need a private key to sign: whoever knows
/// the client's secret, or the public keys, cannot make a token.
/// Concurrency: any caller.
/// </remarks>
public sealed class OpenIdProvider(OpenIdOptions options, TimeProvider time, ILogger logger)
{
    private static readonly string[] Algorithms =
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512,
        SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384, SecurityAlgorithms.RsaSsaPssSha512,
        SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    /// <summary>The clocks of two services that are set by the network differ by less.</summary>
    private static readonly TimeSpan MostSkew = TimeSpan.FromMinutes(1);

    private static readonly JsonWebTokenHandler Handler = new() { MapInboundClaims = false };

    private readonly OpenIdDiscovery _discovery = new(
        options.Configuration.AbsoluteUri,
        new BoundedDocuments(options.Configuration, options.TokenPath),
        time,
        logger);

    public string Name => options.Name;

    public OpenIdOptions Options => options;

    /// <summary>What the provider publishes; null while it cannot be asked.</summary>
    public ValueTask<OpenIdConnectConfiguration?> DiscoverAsync(CancellationToken cancellationToken) =>
        _discovery.GetAsync(than: null, cancellationToken);

    /// <summary>Whether a token is for a client of this store. AWS, too, takes the party that it was issued to for one.</summary>
    public bool IsAudience(JsonWebToken token) =>
        token.Audiences.Any(options.Audiences.Contains) || (token.Azp is { } party && options.Audiences.Contains(party));

    /// <summary>Verifies a token that is for a client of this store.</summary>
    /// <returns>Its user, or why there is none; nulls when the token is of another provider.</returns>
    public async Task<(FederatedUser? User, S3Error? Problem)> VerifyAsync(JsonWebToken token, CancellationToken cancellationToken)
    {
        OpenIdConnectConfiguration? known = await _discovery.GetAsync(than: null, cancellationToken);
        if (known is not null && IsIssuer(known, token) && FindKeys(known, token).Length == 0)
        {
            known = await _discovery.GetAsync(known, cancellationToken);
        }

        if (known is null)
        {
            return (null, StsErrors.IdpCommunicationError.Because(
                $"Cannot fetch the keys of the identity provider {Name}. Try again, or see the server log for the cause."));
        }

        if (!IsIssuer(known, token))
        {
            return default;
        }

        TokenValidationResult result = await Handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = token.Issuer,
            IssuerSigningKeys = FindKeys(known, token),
            TryAllIssuerSigningKeys = true,
            ValidAlgorithms = Algorithms,
            // By IsAudience, which knows of the other party as well.
            ValidateAudience = false,
            LifetimeValidator = IsOfNow,
            RequireExpirationTime = true,
            RequireSignedTokens = true,
        });
        if (!result.IsValid)
        {
            return (null, result.Exception is SecurityTokenInvalidLifetimeException
                ? StsErrors.ExpiredIdentityToken
                : StsErrors.InvalidIdentityToken.Because(
                    $"The token was not signed by {Name}. It must be signed with one of that provider's keys, "
                    + "using an asymmetric algorithm."));
        }

        FederatedUser? user = OpenIdClaims.Read(token.EncodedPayload, options);
        return (user, user is null ? StsErrors.InvalidIdentityToken.Because("The token has no sub claim to identify the user.") : null);
    }

    /// <summary>Google documents that its tokens name their issuer with or without the scheme.</summary>
    private static bool IsIssuer(OpenIdConnectConfiguration known, JsonWebToken token) =>
        known.Issuer == token.Issuer || (known.Issuer == "https://accounts.google.com" && token.Issuer == "accounts.google.com");

    /// <summary>The keys that can have signed a token: the one that it names, else all.</summary>
    private static SecurityKey[] FindKeys(OpenIdConnectConfiguration known, JsonWebToken token) =>
        [.. known.SigningKeys.Where(key => string.IsNullOrEmpty(token.Kid) || key.KeyId == token.Kid)];

    private bool IsOfNow(DateTime? begin, DateTime? end, SecurityToken token, TokenValidationParameters parameters)
    {
        DateTime now = time.GetUtcNow().UtcDateTime;
        return end is not null && now < end + MostSkew && (begin is null || begin < now + MostSkew);
    }
}
