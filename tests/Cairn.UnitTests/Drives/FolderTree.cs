namespace Cairn.UnitTests.Drives;

/// <summary>A temporary folder with small files. "a/b=text" is a file, and "a/" is an empty folder.</summary>
internal sealed class FolderTree : IDisposable
{
    public FolderTree(string entries)
    {
        foreach (string[] entry in entries.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(entry => entry.Split('=')))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(this[entry[0]])!);
            if (!entry[0].EndsWith('/'))
            {
                File.WriteAllText(this[entry[0]], entry is [_, var text] ? text : "");
            }
        }
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("cairn-tree-").FullName;

    public string this[string name] => Path.Join(Root, name);

    /// <summary>Lists the files that match a pattern, in the notation of the constructor.</summary>
    public string List(string pattern = "*") => string.Join(' ', Directory.GetFiles(Root, pattern, SearchOption.AllDirectories)
        .Select(path => $"{Path.GetRelativePath(Root, path)}={File.ReadAllText(path)}".TrimEnd('='))
        .Order(StringComparer.Ordinal));

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
