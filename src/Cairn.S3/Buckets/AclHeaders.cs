using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Buckets;

/// <summary>The list that x-amz-acl or x-amz-grant-* ask for.</summary>
internal static class AclHeaders
{
    private static readonly (string Header, AclPermission Permission)[] Grants =
    [
        ("x-amz-grant-full-control", AclPermission.FullControl),
        ("x-amz-grant-read", AclPermission.Read),
        ("x-amz-grant-write", AclPermission.Write),
        ("x-amz-grant-read-acp", AclPermission.ReadAcp),
        ("x-amz-grant-write-acp", AclPermission.WriteAcp),
    ];

    /// <summary>Null when the request has none of these headers.</summary>
    /// <param name="call">The request.</param>
    /// <param name="owner">The owner of the bucket or object that gets the ACL.</param>
    /// <exception cref="S3Exception">A grantee is unknown.</exception>
    public static S3Result<AccessControlList>? Read(S3Call call, Account owner)
    {
        string? canned = call.Header("x-amz-acl") is { Length: > 0 } name ? name : null;
        List<AclGrant> grants = [];
        foreach ((string header, AclPermission permission) in Grants)
        {
            if (call.Header(header) is { Length: > 0 } grantees)
            {
                grants.AddRange(grantees.Split(',', StringSplitOptions.TrimEntries).Select(text => ReadGrant(text, permission)));
            }
        }

        if (canned is null)
        {
            return grants.Count == 0 ? null
                : grants.Count <= AclDocument.MaxGrants ? new AccessControlList(owner.CanonicalId, grants)
                : S3Error.InvalidArgument.Because($"An ACL can have at most {AclDocument.MaxGrants} grants.");
        }

        return grants.Count > 0
            ? S3Error.InvalidRequest.Because("Specifying both Canned ACLs and Header Grants is not allowed")
            : ReadCanned(canned, AclDocument.CreatePrivate(owner), call.BucketOwner.CanonicalId);
    }

    private static S3Result<AccessControlList> ReadCanned(string name, AccessControlList own, string bucketOwner) => name switch
    {
        "private" => own,
        "bucket-owner-read" or "bucket-owner-full-control" when own.Owner == bucketOwner => own,
        "bucket-owner-read" => With(own, (bucketOwner, AclPermission.Read)),
        "bucket-owner-full-control" => With(own, (bucketOwner, AclPermission.FullControl)),
        "public-read" => With(own, (AclGrant.AllUsers, AclPermission.Read)),
        "public-read-write" => With(own, (AclGrant.AllUsers, AclPermission.Read), (AclGrant.AllUsers, AclPermission.Write)),
        "authenticated-read" => With(own, (AclGrant.AuthenticatedUsers, AclPermission.Read)),
        _ => S3Error.InvalidArgument.With("ArgumentName", "x-amz-acl").With("ArgumentValue", name),
    };

    private static AccessControlList With(AccessControlList own, params (string Grantee, AclPermission Permission)[] grants) =>
        own with { Grants = [.. own.Grants, .. grants.Select(grant => new AclGrant(grant.Grantee, grant.Permission))] };

    // id="...", uri="..." or emailAddress="...".
    private static AclGrant ReadGrant(string text, AclPermission permission)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals > 0
            ? new AclGrant(AclDocument.RequireGrantee(text[..equals].Trim(), text[(equals + 1)..].Trim().Trim('"')), permission)
            : throw new S3Exception(S3Error.InvalidArgument.Because("Argument format not recognized").With("ArgumentValue", text));
    }
}
