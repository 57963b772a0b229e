using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Gives temporary keys to whoever signed the request.</summary>
/// <remarks>
/// Without a role, the keys have the caller's permissions, as in MinIO. No policy then needs to allow the action, but
/// one can deny it. With a role, the issuer evaluates the trust policy and the caller's policies.
/// </remarks>
internal static class AssumeRole
{
    public static async Task<S3Error?> HandleAsync(StsCall call)
    {
        AssumedRole? role = await RoleLookup.FindAsync(call, call.Caller.Identity.Account);
        return await call.AnswerAsync("AssumeRole", await IssueAsync(call, role), static _ => { });
    }

    /// <summary>GetSessionToken: the same keys with less said about them.</summary>
    public static async Task<S3Error?> GetSessionTokenAsync(StsCall call)
    {
        SessionKeys keys = await IssueAsync(call, role: null);
        return await call.AnswerAsync("GetSessionToken", xml => StsXml.WriteKeys(xml, keys));
    }

    /// <exception cref="S3Exception">There are none for this caller, or not as he wants them.</exception>
    private static async Task<SessionKeys> IssueAsync(StsCall call, AssumedRole? role)
    {
        S3Error? error = role is null ? call.Request.Authorize("sts:AssumeRole", bucket: "", key: "") : null;
        if (error is not null && call.Request.Decision.Reason is not (AccessReason.NothingAllows or AccessReason.SessionPolicyLimits))
        {
            throw new S3Exception(error);
        }

        (SessionKeys? keys, IdentityProblem? problem) =
            await call.Services.Identities.Of(call.Caller.Identity.Account)
                .Sessions.IssueAsync(call.Caller, call.ReadSession() with { Role = role }, call.Cancellation);
        call.Request.Audit?.IssuedKey = keys?.Credential.AccessKey;
        return keys ?? throw new S3Exception(problem!.ToError());
    }
}
