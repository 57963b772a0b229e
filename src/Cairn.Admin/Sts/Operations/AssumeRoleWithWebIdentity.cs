using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Gives temporary keys to whoever has a token of an identity provider.</summary>
/// <remarks>Without a role, the token and the provider's settings decide the permissions.</remarks>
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
        Account account = RoleArn.Parse(call.Find("RoleArn") ?? "")?.Account ?? Account.Store;
        AssumedRole? role = await RoleLookup.FindAsync(call, account);
        if (role is null && !account.IsStore)
        {
            // Without a role, the user signs in to the store's own account, which may refuse unknown names.
            account = Account.Store;
            role = await RoleLookup.FindAsync(call, account);
        }

        SessionKeys keys = await call.IssueAsync(account, user, request with { Role = role });
        return await call.AnswerAsync("AssumeRoleWithWebIdentity", keys, xml =>
        {
            xml.Element("SubjectFromWebIdentityToken"u8, user.Name);
            xml.Element("Audience"u8, string.Join(',', user.Claims.GetValueOrDefault("jwt:aud") ?? []));
            xml.Element("Provider"u8, user.Claims.GetValueOrDefault("jwt:iss")?[0]);
        });
    }
}
