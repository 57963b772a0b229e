using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Gives temporary keys to whoever signed the request.</summary>
/// <remarks>
/// There are no roles here: as in MinIO, the keys have the rights of the caller, within the session policy. So no policy needs to
/// allow the action, but one can deny it.
/// </remarks>
internal static class AssumeRole
{
    public static async Task<S3Error?> HandleAsync(StsCall call) =>
        await call.AnswerAsync("AssumeRole", await IssueAsync(call), static _ => { });

    /// <summary>GetSessionToken: the same keys with less said about them.</summary>
    public static async Task<S3Error?> GetSessionTokenAsync(StsCall call)
    {
        SessionKeys keys = await IssueAsync(call);
        return await call.AnswerAsync("GetSessionToken", xml => StsXml.WriteKeys(xml, keys));
    }

    /// <exception cref="S3Exception">There are none for this caller, or not as he wants them.</exception>
    private static async Task<SessionKeys> IssueAsync(StsCall call)
    {
        S3Error? error = call.Request.Authorize("sts:AssumeRole", bucket: "", key: "");
        if (error is not null && call.Request.Decision.Reason is not (AccessReason.NothingAllows or AccessReason.SessionPolicyLimits))
        {
            throw new S3Exception(error);
        }

        (SessionKeys? keys, IdentityProblem? problem) =
            await call.Services.Identities.Of(call.Caller.Identity.Account)
                .Sessions.IssueAsync(call.Caller, call.ReadSession(), call.Cancellation);
        call.Request.Audit?.IssuedKey = keys?.Credential.AccessKey;
        return keys ?? throw new S3Exception(problem!.ToError());
    }
}
