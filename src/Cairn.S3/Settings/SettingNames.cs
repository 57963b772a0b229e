namespace Cairn.S3.Settings;

/// <summary>The names under which bucket settings are stored. They must never change.</summary>
internal static class SettingNames
{
    public const string Acl = "acl";
    public const string Cors = "cors";
    public const string Lifecycle = "lifecycle";
    public const string Ownership = "ownershipControls";
    public const string Policy = "policy";
    public const string PublicAccessBlock = "publicAccessBlock";
    public const string SmallestTransition = "lifecycleSmallestTransition";
    public const string Website = "website";
}
