using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Decides which small objects the quota of the tables bucket may refuse.</summary>
public static class QuotaScope
{
    /// <summary>Returns whether the object adds rows, or is the first metadata file of a table.</summary>
    public static bool Includes(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return key.StartsWith(StoreKeys.Log, StringComparison.Ordinal)
            || key.StartsWith(StoreKeys.Inventories, StringComparison.Ordinal)
            || TableRoot.VersionOf(key) == 1;
    }
}
