namespace Cairn.Backup.Format;

/// <summary>The keys in the catalog of a whole-store backup, in their sort order. See docs/formats/backup.md.</summary>
public static class CatalogKeys
{
    public const string Objects = "objects/";
    public const string SystemRecords = "system/";
    public const string Buckets = "system/buckets/";
    public const string Documents = "system/documents/";
    public const string Manifest = "system/manifest";

    public static string ObjectsOf(string bucket) => $"{Objects}{bucket}/";

    /// <summary>Returns the first key after a prefix that ends in a slash.</summary>
    public static string EndOf(string prefix) => prefix[..^1] + '0';
}
