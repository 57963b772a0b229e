using Cairn.Provisioning.Declarations;

namespace Cairn.Provisioning.Files;

/// <summary>Loads a declaration whose secrets, policies and seed folders are on this machine.</summary>
public static class DeclarationFile
{
    /// <summary>This is far more than any declaration needs. It stops a wrong path from filling the memory.</summary>
    private const int MaxFileBytes = 16 << 20;

    /// <summary>Linux follows at most 40 links in a path, so a cycle of links reaches this limit first.</summary>
    private const int MaxFolderDepth = 32;

    /// <summary>Reads a file, or standard input for "-". Relative paths in it start at the file's folder.</summary>
    /// <param name="path">The file, or null for an empty declaration.</param>
    /// <param name="findVariable">Returns the value of a variable, or null if it is not set.</param>
    /// <exception cref="ProvisioningException">The file cannot be read, or has errors.</exception>
    public static Declaration Load(string? path, Func<string, string?> findVariable)
    {
        try
        {
            string text = path is null ? "" : ReadText(path);
            string folder = Path.GetDirectoryName(Path.GetFullPath(path ?? "-"))!;
            DeclarationSources sources = new(findVariable, file => ReadText(Resolve(file)), seed => ListFiles(new(Resolve(seed)), ""));
            return Declaration.Parse(text, path is null or "-" ? "standard input" : path, sources);

            // A file that was written on Windows may separate folders with backslashes.
            string Resolve(string relative) => Path.GetFullPath(relative.Replace('\\', '/'), folder);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ProvisioningException($"{path} cannot be read. {failure.Message}");
        }
    }

    private static string ReadText(string path)
    {
        if (Directory.Exists(path))
        {
            throw new IOException($"{path} is a folder, not a file. Docker creates a folder if the file that it should mount is missing.");
        }

        using Stream input = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path);
        using MemoryStream content = new();
        byte[] buffer = new byte[16 << 10];
        while (content.Length <= MaxFileBytes && input.Read(buffer) is > 0 and int count)
        {
            content.Write(buffer, 0, count);
        }

        return content.Length <= MaxFileBytes
            ? TextInput.Decode(content.ToArray(), path)
            : throw new IOException($"{path} is larger than {MaxFileBytes >> 20} MiB.");
    }

    private static IEnumerable<SeedFile> ListFiles(DirectoryInfo folder, string prefix)
    {
        if (prefix.AsSpan().Count('/') > MaxFolderDepth)
        {
            throw new IOException($"{folder.FullName} is nested too deeply. Check for a link to a parent folder.");
        }

        // Kubernetes keeps the real files of a mounted ConfigMap in folders whose names begin with two dots, and links to them.
        return folder.EnumerateFileSystemInfos().SelectMany(entry => entry switch
        {
            DirectoryInfo { Name: ['.', '.', ..] } => [],
            DirectoryInfo child => ListFiles(child, $"{prefix}{child.Name}/"),
            _ => [Describe((FileInfo)entry, prefix + entry.Name)],
        });
    }

    private static SeedFile Describe(FileInfo file, string path)
    {
        // Pipes and devices have the size 0, and opening one could block forever.
        long size = (file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file).Length;
        return new SeedFile(path, size, ContentTypes.Guess(path), () => size == 0 ? new MemoryStream() : file.OpenRead());
    }
}
