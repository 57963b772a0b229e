using Cairn.Admin.Sts.Operations;

namespace Cairn.Admin.Sts;

/// <summary>All operations of AWS's token service, and those that MinIO added.</summary>
public static class StsTable
{
    public static readonly StsOperation[] Rows =
    [
        new("AssumeRole", IsSigned: true, AssumeRole.HandleAsync),
        new("AssumeRoleWithCertificate", IsSigned: false, Handler: null),
        new("AssumeRoleWithClientGrants", IsSigned: false, Handler: null),
        new("AssumeRoleWithCustomToken", IsSigned: false, Handler: null),
        new("AssumeRoleWithLDAPIdentity", IsSigned: false, AssumeRoleWithLdapIdentity.HandleAsync),
        new("AssumeRoleWithSAML", IsSigned: false, Handler: null),
        new("AssumeRoleWithWebIdentity", IsSigned: false, AssumeRoleWithWebIdentity.HandleAsync),
        new("AssumeRoot", IsSigned: true, Handler: null),
        new("DecodeAuthorizationMessage", IsSigned: true, Handler: null),
        new("GetAccessKeyInfo", IsSigned: true, Handler: null),
        new("GetCallerIdentity", IsSigned: true, GetCallerIdentity.HandleAsync),
        new("GetDelegatedAccessToken", IsSigned: true, Handler: null),
        new("GetFederationToken", IsSigned: true, Handler: null),
        new("GetSessionToken", IsSigned: true, AssumeRole.GetSessionTokenAsync),
        new("GetWebIdentityToken", IsSigned: true, Handler: null),
    ];

    public static StsOperation? Find(string action) => Array.Find(Rows, row => row.Name == action);
}
