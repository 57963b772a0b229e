using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;
using Cairn.Security;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Settings;

/// <summary>Access control lists to S3's document and back.</summary>
internal static class AclDocument
{
    /// <summary>S3's limit.</summary>
    public const int MaxGrants = 100;

    private static readonly (AclPermission Permission, string Name)[] Permissions =
    [
        (AclPermission.FullControl, "FULL_CONTROL"),
        (AclPermission.Read, "READ"),
        (AclPermission.Write, "WRITE"),
        (AclPermission.ReadAcp, "READ_ACP"),
        (AclPermission.WriteAcp, "WRITE_ACP"),
    ];

    /// <summary>The owner may do everything, and nobody else anything.</summary>
    public static AccessControlList CreatePrivate(Account owner) =>
        new(owner.CanonicalId, [new AclGrant(owner.CanonicalId, AclPermission.FullControl)]);

    public static string NameOf(AclPermission permission) => Permissions.First(known => known.Permission == permission).Name;

    /// <summary>None for a name that S3 does not have.</summary>
    public static AclPermission FindPermission(string? name) => Permissions.FirstOrDefault(known => known.Name == name).Permission;

    /// <summary>Whether this is the ACL that applies when none is stored.</summary>
    public static bool IsDefault(AccessControlList list) =>
        list.Grants is [{ Permission: AclPermission.FullControl } only] && only.Grantee == list.Owner;

    public static bool IsPrivate(AccessControlList list) => list.Grants.All(grant => grant.Grantee == list.Owner);

    /// <summary>Reads what a client sent.</summary>
    /// <exception cref="S3Exception">MalformedXML, or what is wrong with the owner or a grantee.</exception>
    public static S3Result<AccessControlList> Parse(ReadOnlyMemory<byte> document, Account owner)
    {
        if (document.IsEmpty)
        {
            return S3Error.MissingRequestBody;
        }

        AccessControlList list = Read(XmlInput.Parse(document, "AccessControlPolicy"), owner);
        return list.Owner == owner.CanonicalId
            ? list
            : throw new S3Exception(S3Error.AccessDenied.Because("An ACL cannot change the owner."));
    }

    /// <param name="policy">The list.</param>
    /// <param name="owner">Where the list names none.</param>
    public static AccessControlList Read(XmlElement policy, Account owner)
    {
        AclGrant[] grants =
            [.. (policy.Child("AccessControlList") ?? throw Malformed("AccessControlList")).ChildrenNamed("Grant").Select(ReadGrant)];
        return grants.Length <= MaxGrants
            ? new AccessControlList(policy.Child("Owner")?.ChildText("ID")?.Trim() ?? owner.CanonicalId, grants)
            : throw new S3Exception(S3Error.MalformedXml.Because($"An ACL can have at most {MaxGrants} grants."));
    }

    /// <summary>Who a grant is for: an account by its canonical id, or a group by its address.</summary>
    /// <exception cref="S3Exception">There can be no such account or group.</exception>
    public static string RequireGrantee(string kind, string name) => kind switch
    {
        "id" when Account.FindCanonical(name) is not null => name,
        "id" => throw Invalid("CanonicalUser/ID", "Invalid id", name),
        "uri" when name is AclGrant.AllUsers or AclGrant.AuthenticatedUsers => name,
        "uri" => throw Invalid("Group/URI", "Invalid group uri", name),
        _ => throw new S3Exception(S3Error.UnresolvableGrantByEmailAddress),
    };

    public static void Render(XmlOutput xml, AccessControlList list)
    {
        xml.OpenResult("AccessControlPolicy"u8);
        xml.Owner("Owner"u8, Account.FindCanonical(list.Owner) ?? Account.Store);
        xml.Open("AccessControlList"u8);
        foreach (AclGrant grant in list.Grants)
        {
            xml.Open("Grant"u8);
            xml.OpenGrantee(isGroup: grant.IsPublic);
            if (grant.IsPublic)
            {
                xml.Element("URI"u8, grant.Grantee);
            }
            else
            {
                xml.Element("ID"u8, grant.Grantee);
                xml.Element("DisplayName"u8, S3Owner.GetDisplayName(Account.FindCanonical(grant.Grantee) ?? Account.Store));
            }

            xml.Close("Grantee"u8);
            xml.Element("Permission"u8, NameOf(grant.Permission));
            xml.Close("Grant"u8);
        }

        xml.Close("AccessControlList"u8);
        xml.Close("AccessControlPolicy"u8);
    }

    /// <summary>The list of a bucket; null for the default.</summary>
    public static AccessControlList? Find(BucketSettings settings) => settings.Find(SettingNames.Acl) is { } text
        ? Read(XmlInput.Parse(Encoding.UTF8.GetBytes(text), "AccessControlPolicy"), Account.Store)
        : null;

    private static AclGrant ReadGrant(XmlElement grant)
    {
        XmlElement grantee = grant.Child("Grantee") ?? throw Malformed("Grantee");
        AclPermission permission = FindPermission(grant.ChildText("Permission")?.Trim());
        return permission == AclPermission.None ? throw Malformed("Permission")
            : grantee.ChildText("URI") is { } uri ? new AclGrant(RequireGrantee("uri", uri.Trim()), permission)
            : grantee.ChildText("ID") is { } id ? new AclGrant(RequireGrantee("id", id.Trim()), permission)
            : new AclGrant(RequireGrantee("emailAddress", ""), permission);
    }

    private static S3Exception Malformed(string element) =>
        new(DocumentShape.Malformed($"The {element} element is missing or invalid."));

    private static S3Exception Invalid(string argument, string message, string value) =>
        new(S3Error.InvalidArgument.Because(message).With("ArgumentName", argument).With("ArgumentValue", value));
}
