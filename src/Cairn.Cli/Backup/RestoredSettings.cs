using System.Text.RegularExpressions;

namespace Cairn.Cli.Backup;

/// <summary>The settings that a backup keeps, in the order in which a restore makes them.</summary>
internal static partial class RestoredSettings
{
    public const string Versioning = "versioning";
    public const string ObjectLock = "object-lock";

    /// <summary>These decide how objects are stored and who sees them.</summary>
    public static readonly string[] BeforeObjects =
        [Versioning, ObjectLock, "encryption", "ownershipControls", "publicAccessBlock", "tagging", "cors"];

    /// <summary>These would refuse, publish or expire what is restored. A copy under another name does not get them.</summary>
    public static readonly string[] AfterObjects = ["policy", "notification", "lifecycle", "website", "quota"];

    public static readonly string[] All = [.. BeforeObjects, .. AfterObjects];

    public static bool HasVersioning(Dictionary<string, string> settings) =>
        settings.GetValueOrDefault(Versioning, "").Contains(">Enabled<", StringComparison.Ordinal);

    /// <summary>The settings as they must be while objects are restored.</summary>
    public static Dictionary<string, string> ForObjects(Dictionary<string, string> settings, bool needsVersioning)
    {
        Dictionary<string, string> first = new(settings);

        // Suspended versioning would let each restored version replace the one before.
        if (needsVersioning && !HasVersioning(settings))
        {
            first[Versioning] = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        }

        // A default retention would lock versions anew whose own has ended.
        if (settings.TryGetValue(ObjectLock, out string? locks))
        {
            first[ObjectLock] = DefaultRetention().Replace(locks, "");
        }

        return first;
    }

    [GeneratedRegex("<Rule>.*</Rule>", RegexOptions.Singleline)]
    private static partial Regex DefaultRetention();
}
