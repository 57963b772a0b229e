using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Ldap;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Gives temporary keys to whoever has a name and a password in the directory; MinIO's addition to the token service.</summary>
internal static class AssumeRoleWithLdapIdentity
{
    public static async Task<S3Error?> HandleAsync(StsCall call)
    {
        if (call.Services.Ldap is not { } directory)
        {
            return S3Error.NotImplemented.Because("This server has no LDAP directory. Configure one with CAIRN_IDENTITY_LDAP_SERVER.");
        }

        if (call.Find("LDAPUsername") is not { } name || call.Find("LDAPPassword") is not { } password)
        {
            return StsErrors.MissingParameter.Because("LDAPUsername and LDAPPassword are required.");
        }

        SessionRequest request = call.ReadSession();
        LdapVerdict verdict = await directory.SignInAsync(
            name, password, call.Request.Http.Connection.RemoteIpAddress, call.Cancellation);
        if (verdict.User is not { } user)
        {
            return Describe(verdict.Outcome).Because(verdict.Message);
        }

        if (await RoleLookup.FindAsync(call, Account.Store) is not null)
        {
            return S3Error.AccessDenied.Because("Users of an LDAP directory cannot assume roles. Omit RoleArn.");
        }

        SessionKeys keys = await call.IssueAsync(Account.Store, user, request);
        return await call.AnswerAsync("AssumeRoleWithLDAPIdentity", keys, static _ => { });
    }

    private static S3Error Describe(LdapOutcome outcome) => outcome switch
    {
        LdapOutcome.TooManyFailures => StsErrors.Throttling,
        LdapOutcome.Unavailable => StsErrors.IdpCommunicationError,
        _ => S3Error.AccessDenied,
    };
}
