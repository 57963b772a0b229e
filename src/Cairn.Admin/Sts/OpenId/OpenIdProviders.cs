using Cairn.Http.Errors;
using Cairn.Security.Policies;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>The identity providers of the store. A token says itself which of them it is from.</summary>
/// <remarks>Concurrency: any caller.</remarks>
public sealed class OpenIdProviders(IReadOnlyList<OpenIdOptions> options, TimeProvider time, ILogger<OpenIdProviders> logger)
{
    /// <summary>AWS's figure.</summary>
    private const int MostTokenLength = 20_000;

    private readonly OpenIdProvider[] _providers = [.. options.Select(provider => new OpenIdProvider(provider, time, logger))];

    public IReadOnlyList<OpenIdProvider> All => _providers;

    /// <summary>Finds out whose a token is.</summary>
    /// <exception cref="S3Exception">It is not good, or its provider cannot be asked.</exception>
    public async Task<FederatedUser> VerifyAsync(string text, CancellationToken cancellationToken)
    {
        if (_providers.Length == 0)
        {
            throw new S3Exception(S3Error.NotImplemented.Because(
                "This server has no identity provider. Configure one with CAIRN_IDENTITY_OPENID_CONFIG_URL."));
        }

        JsonWebToken token = Read(text);
        S3Error problem = StsErrors.InvalidIdentityToken.Because(
            $"The token is for the audience {string.Join(", ", token.Audiences)}, which this store does not accept.");
        foreach (OpenIdProvider provider in _providers.Where(provider => provider.IsAudience(token)))
        {
            (FederatedUser? user, S3Error? refusal) = await provider.VerifyAsync(token, cancellationToken);
            if (user is not null)
            {
                return user;
            }

            // Two providers can have the same audience: then the token may be of the one that cannot be asked.
            problem = refusal is null && problem.Code == StsErrors.IdpCommunicationError.Code ? problem : refusal
                ?? StsErrors.InvalidIdentityToken.Because($"The token is from an unknown issuer: {token.Issuer}.");
            if (refusal is not null && refusal.Code != StsErrors.IdpCommunicationError.Code)
            {
                break;
            }
        }

        throw new S3Exception(problem);
    }

    public static JsonWebToken Read(string text)
    {
        try
        {
            return text.Length <= MostTokenLength
                ? new JsonWebToken(text)
                : throw new S3Exception(StsErrors.InvalidIdentityToken.Because(
                    $"The token has {text.Length} characters; at most {MostTokenLength} are accepted."));
        }
        catch (Exception failure) when (failure is ArgumentException or FormatException or SecurityTokenException)
        {
            throw new S3Exception(StsErrors.InvalidIdentityToken.Because("WebIdentityToken is not a JSON web token."));
        }
    }
}
