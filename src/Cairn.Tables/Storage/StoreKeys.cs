using Cairn.Primitives.Inventory;

namespace Cairn.Tables.Storage;

/// <summary>Where things lie in the bucket. See docs/formats/tables.md.</summary>
/// <remarks>The log lies outside a table's location, because other engines delete all there that the metadata does not name.</remarks>
public static class StoreKeys
{
    /// <summary>It sorts before the other keys, so a tool that copies in order brings it first.</summary>
    public const string Home = "_cairn/active";

    public const string Names = "_cairn/names/";
    public const string Namespaces = "_cairn/namespaces/";
    public const string Roots = "_cairn/roots/";
    public const string Log = "_cairn/log/";
    public const string Keys = "_cairn/keys/";
    public const string Backups = "_cairn/backups/";
    public const string Results = "_cairn/results/";
    public const string Nodes = "_cairn/nodes/";
    public const string Sources = "_cairn/sources/definitions";
    public const string SourceNodes = "_cairn/sources/nodes/";
    public const string Turns = "_cairn/turns/";
    public const string Inventories = InventoryModel.FilePrefix;
    public const string Tables = "tables/";

    /// <summary>Holds the files of registered tables. Cairn reads these files, and never changes or deletes them.</summary>
    public const string External = "external/";

    public static string FolderOf(string tableId) => $"{Tables}{tableId}/";

    public static string LogOf(string tableId) => $"{Log}{tableId}/";

    public static string KeysOf(string tableId) => $"{Keys}{tableId}/";

    public static bool IsExternal(string key) => key.StartsWith(External, StringComparison.Ordinal);

    public static bool IsBelow(string key, string location) => key.StartsWith(KeyOf(location) + "/", StringComparison.Ordinal);

    /// <summary>The key of an address such as s3://bucket/key.</summary>
    public static string KeyOf(string path)
    {
        int scheme = path.IndexOf("://", StringComparison.Ordinal);
        int slash = scheme < 0 ? -1 : path.IndexOf('/', scheme + 3);
        return path[(slash + 1)..];
    }
}
