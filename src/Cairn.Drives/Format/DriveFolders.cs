namespace Cairn.Drives.Format;

/// <summary>The names of a drive's folders, which are next to format.json.</summary>
internal static class DriveFolders
{
    public const string Index = "index";

    public const string Shards = Drives.Shards.ShardFiles.Root;

    /// <summary>Holds the indexes that a repair has replaced, and the one that it is building.</summary>
    public const string Retained = "retained";

    public const string Documents = "documents";

    /// <exception cref="ArgumentException">The name is not a plain file name. The code chooses the names, so this is a
    /// bug.</exception>
    public static string DocumentPath(string name) =>
        IsDocumentName(name)
            ? Documents + "/" + name
            : throw new ArgumentException($"{name} is not a valid document name.", nameof(name));

    public static bool IsDocumentName(string name) =>
        name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.') && name[0] != '.';
}
