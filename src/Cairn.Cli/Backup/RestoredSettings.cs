namespace Cairn.Cli.Backup;

/// <summary>The settings that a backup keeps, in the order in which a restore makes them.</summary>
internal static class RestoredSettings
{
    public const string Versioning = "versioning";
    public const string ObjectLock = "object-lock";

    /// <summary>These decide how objects are stored and who sees them.</summary>
    public static readonly string[] BeforeObjects =
        [Versioning, ObjectLock, "encryption", "ownershipControls", "publicAccessBlock", "tagging", "cors"];

    /// <summary>These would refuse, announce or expire what is restored. A copy under another name does not get them.</summary>
    public static readonly string[] AfterObjects = ["policy", "notification", "lifecycle", "quota"];

    public static readonly string[] All = [.. BeforeObjects, .. AfterObjects];

    public static bool HasVersioning(Dictionary<string, string> settings) =>
        settings.GetValueOrDefault(Versioning, "").Contains(">Enabled<", StringComparison.Ordinal);
}
