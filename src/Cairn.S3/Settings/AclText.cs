using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Settings;

/// <summary>The access control list of an object as its record has it: short, since there may be millions.</summary>
/// <remarks>See: docs/formats/records.md.</remarks>
internal static class AclText
{
    private const string BucketOwner = "=";

    private static readonly (string Grantee, string Word)[] Groups =
        [(AclGrant.AllUsers, "*"), (AclGrant.AuthenticatedUsers, "+")];

    /// <summary>Null for the default ACL, which is not stored.</summary>
    public static string? Write(AccessControlList list, Account bucketOwner) => AclDocument.IsDefault(list)
        ? null
        : string.Join(' ', list.Grants.Select(grant => Write(bucketOwner.CanonicalId, grant)));

    /// <summary>Reads what Write has made.</summary>
    /// <exception cref="S3Exception">A newer release wrote it.</exception>
    public static AccessControlList Read(string? text, Account owner, Account bucketOwner) => text is null
        ? AclDocument.CreatePrivate(owner)
        : new AccessControlList(
            owner.CanonicalId,
            [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => ReadGrant(bucketOwner.CanonicalId, word))]);

    private static string Write(string bucketOwner, AclGrant grant)
    {
        string? group = Groups.FirstOrDefault(known => known.Grantee == grant.Grantee).Word;
        return $"{group ?? (grant.Grantee == bucketOwner ? BucketOwner : grant.Grantee)}:{AclDocument.NameOf(grant.Permission)}";
    }

    private static AclGrant ReadGrant(string bucketOwner, string text)
    {
        string[] parts = text.Split(':');
        AclPermission permission = parts.Length == 2 ? AclDocument.FindPermission(parts[1]) : AclPermission.None;
        return permission != AclPermission.None
            ? new AclGrant(
                parts[0] == BucketOwner ? bucketOwner : Groups.FirstOrDefault(known => known.Word == parts[0]).Grantee ?? parts[0],
                permission)
            : throw new S3Exception(S3Error.ServiceUnavailable.Because(
                "This release cannot read the object's ACL. Run the release that wrote it, or set the ACL again."));
    }
}
