using System.Xml.Linq;
using static Cairn.Client.Settings.SettingPhase;

namespace Cairn.Client.Settings;

/// <summary>All settings of a bucket, for every command that saves, copies or declares them.</summary>
/// <remarks>See: <see cref="SettingWriter"/> writes them in this order.</remarks>
public static class BucketSettingTable
{
    public const string Versioning = "versioning";
    public const string ObjectLock = "object-lock";
    public const string Encryption = "encryption";
    public const string Tagging = "tagging";
    public const string Cors = "cors";
    public const string Ownership = "ownershipControls";
    public const string PublicAccessBlock = "publicAccessBlock";
    public const string Quota = "quota";
    public const string Lifecycle = "lifecycle";
    public const string Notification = "notification";
    public const string Replication = "replication";
    public const string MetadataTables = "metadataConfiguration";
    public const string Website = "website";
    public const string Policy = "policy";
    public const string Acl = "acl";

    /// <summary>The document that enables versioning.</summary>
    public const string EnabledVersioning =
        "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    /// <summary>The document that enables object lock without a default retention.</summary>
    public const string EnabledLock =
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";

    /// <summary>The settings that Cairn has. Each comes after those that it depends on or that restrict it.</summary>
    public static IReadOnlyList<BucketSettingKind> Supported { get; } =
    [
        new(Versioning, Storage) { IsSelfContained = true, IsInUse = Has("Status") },
        new(ObjectLock, Storage),
        new(Encryption, Storage) { IsSelfContained = true },
        new(Tagging, Neutral) { IsSelfContained = true, IsInUse = Has("Tag") },
        new(Cors, Neutral) { IsSelfContained = true },
        new(Ownership, Neutral) { IsOptional = true },
        new(PublicAccessBlock, Neutral) { IsSelfContained = true },
        new(Quota, Rules) { IsSelfContained = true },
        new(Lifecycle, Rules) { IsSelfContained = true },
        new(Notification, Rules),
        new(Replication, Rules) { IsOptional = true },
        new(MetadataTables, Rules) { IsOptional = true, IsInUse = Has("RecordExpiration") },
        new(Website, Access),
        new(Policy, Access),
        new(Acl, Access) { IsOptional = true, IsInUse = GrantsToOthers },
    ];

    /// <summary>The supported settings, followed by those that only other servers have.</summary>
    public static IReadOnlyList<BucketSettingKind> All { get; } =
    [
        .. Supported,
        Foreign("abac", Has("Status", "Enabled")),
        Foreign("accelerate", Has("Status", "Enabled")),
        Foreign("logging", Has("TargetBucket")),
        Foreign("metadataTable", Has("TableName")),
        Foreign("requestPayment", Has("Payer", "Requester")),
        Foreign("analytics", Has("Id")) with { IsList = true },
        Foreign("intelligent-tiering", Has("Id")) with { IsList = true },
        Foreign("inventory", Has("Id")) with { IsList = true },
        Foreign("metrics", Has("Id")) with { IsList = true },
    ];

    /// <summary>Returns the setting with this name in any case, or null.</summary>
    public static BucketSettingKind? Find(string name) =>
        All.FirstOrDefault(kind => kind.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the names of the settings in these phases, in the table's order.</summary>
    public static string[] GetNames(params SettingPhase[] phases) =>
        [.. All.Where(kind => phases.Contains(kind.Phase)).Select(kind => kind.Name)];

    private static BucketSettingKind Foreign(string name, Func<XElement, bool> isInUse) =>
        new(name, Unsupported) { IsOptional = true, IsInUse = isInUse };

    private static Func<XElement, bool> Has(string element, string? value = null) => root =>
        root.Named(element).Any(found => value is null ? found.Value.Length > 0 : found.Value.Trim() == value);

    private static bool GrantsToOthers(XElement acl)
    {
        string owner = acl.Named("Owner").FirstOrDefault()?.FindText("ID") ?? "";

        // MinIO and Garage have no ACLs. They name no owner, and Garage lists the permissions of the caller's own key.
        return acl.Named("Grantee").Any(grantee =>
            (grantee.FindText("URI") ?? grantee.FindText("EmailAddress")) is not null
            || (owner.Length > 0 && grantee.FindText("ID") is { } id && id != owner));
    }
}
