using Cairn.Http.Errors;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Gives temporary keys to whoever has a token of an identity provider.</summary>
/// <remarks>The token and the provider's settings decide about the rights. AWS's clients have to name a role; it does not count.</remarks>
internal static class AssumeRoleWithWebIdentity
{
    public static async Task<S3Error?> HandleAsync(StsCall call)
    {
        if (call.Find("WebIdentityToken") is not { } token)
        {
            return StsErrors.MissingParameter.Because("WebIdentityToken is missing. Pass the token that the identity provider issued.");
        }

        SessionRequest request = call.ReadSession();
        FederatedUser user = await call.Services.OpenId.VerifyAsync(token.Trim(), call.Cancellation);
        SessionKeys keys = await call.IssueAsync(user, request);
        return await call.AnswerAsync("AssumeRoleWithWebIdentity", keys, xml =>
        {
            xml.Element("SubjectFromWebIdentityToken"u8, user.Name);
            xml.Element("Audience"u8, string.Join(',', user.Claims.GetValueOrDefault("jwt:aud") ?? []));
            xml.Element("Provider"u8, user.Claims.GetValueOrDefault("jwt:iss")?[0]);
        });
    }
}
