namespace Cairn.FunctionalTests.Damage;

/// <summary>The drives and the state folder of a store, in memory.</summary>
/// <param name="Folders">Relative paths, also of empty folders.</param>
/// <param name="Files">Sorted by place and name, so that a seed selects the same file in each run.</param>
internal sealed record FolderImage(string[] Folders, StoredFile[] Files)
{
    public static FolderImage Read(string root, string pattern = "*")
    {
        IEnumerable<StoredFile> files = Directory.GetFiles(root, pattern, SearchOption.AllDirectories)
            .Select(path => new StoredFile(Path.GetRelativePath(root, path), File.ReadAllBytes(path), File.GetUnixFileMode(path)));
        return new FolderImage(
            [.. Directory.GetDirectories(root, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(root, path))],
            [.. files.OrderBy(file => file.Place + file.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Replaces everything in the folder with this image.</summary>
    public void Write(string root)
    {
        Directory.Delete(root, recursive: true);
        foreach (string folder in Folders)
        {
            Directory.CreateDirectory(Path.Combine(root, folder));
        }

        foreach (StoredFile file in Files)
        {
            Write(root, file);
        }
    }

    public static void Write(string root, StoredFile file)
    {
        string path = Path.Combine(root, file.Path);
        File.WriteAllBytes(path, file.Content);
        File.SetUnixFileMode(path, file.Mode);
    }
}
