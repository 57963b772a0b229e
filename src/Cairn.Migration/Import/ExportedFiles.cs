using System.IO.Compression;
using System.Text.Json;

namespace Cairn.Migration.Import;

/// <summary>The files of an archive that MinIO's client has written.</summary>
public sealed class ExportedFiles
{
    /// <summary>Of all files together, unpacked: hundreds of thousands of users. A damaged archive must not fill the memory.</summary>
    private const long MostBytes = 256 << 20;

    private const string IdentityFolder = "iam-assets/";

    private readonly string _archive;
    private readonly Dictionary<string, byte[]> _files;

    private ExportedFiles(string archive, Dictionary<string, byte[]> files)
    {
        _archive = archive;
        _files = files;
    }

    /// <summary>The archive holds users and policies; otherwise settings of buckets.</summary>
    public bool HasIdentities => _files.Keys.Any(name => name.StartsWith(IdentityFolder, StringComparison.Ordinal));

    /// <summary>By bucket, in the order of their names.</summary>
    public IEnumerable<IGrouping<string, KeyValuePair<string, byte[]>>> Buckets =>
        _files.GroupBy(file => file.Key.Split('/')[0]).OrderBy(bucket => bucket.Key, StringComparer.Ordinal);

    /// <summary>The files with users and policies, named without their folder.</summary>
    internal Dictionary<string, byte[]> Identities => _files.Where(file => file.Key.StartsWith(IdentityFolder, StringComparison.Ordinal))
        .ToDictionary(file => file.Key[IdentityFolder.Length..], file => file.Value);

    /// <exception cref="IOException">The file cannot be read, or is no such archive.</exception>
    public static ExportedFiles Read(string path)
    {
        using FileStream file = File.OpenRead(path);
        return Read(file, path);
    }

    /// <summary>Wraps the files of an IAM export, which are named without their folder.</summary>
    internal static ExportedFiles OfIdentities(IEnumerable<KeyValuePair<string, byte[]>> files) =>
        new("The source's identities", files.ToDictionary(file => IdentityFolder + file.Key, file => file.Value));

    internal static ExportedFiles Read(Stream zip, string path)
    {
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        long size = 0;
        try
        {
            using var archive = new ZipArchive(zip);
            foreach (ZipArchiveEntry entry in archive.Entries.Where(entry => entry.Name.Length > 0))
            {
                using Stream content = entry.Open();
                using var bytes = new MemoryStream();
                byte[] buffer = new byte[64 << 10];
                for (int read = content.Read(buffer); read > 0; read = content.Read(buffer))
                {
                    size += read;
                    if (size > MostBytes)
                    {
                        throw new IOException($"{path}: the archive holds more than {MostBytes >> 20} MiB.");
                    }

                    bytes.Write(buffer, 0, read);
                }

                files[entry.FullName] = bytes.ToArray();
            }
        }
        catch (InvalidDataException failure)
        {
            throw new IOException($"{path} is not an archive exported by 'mc admin cluster': {failure.Message}", failure);
        }

        return files.Keys.All(name => name.Contains('/', StringComparison.Ordinal)) && files.Count > 0
            ? new ExportedFiles(path, files)
            : throw new IOException($"{path} contains neither users nor bucket settings.");
    }

    /// <summary>The entries of one of the files with users and policies, by name; none where the file is missing.</summary>
    /// <exception cref="IOException">It is damaged.</exception>
    public IReadOnlyList<JsonProperty> ReadIdentities(string file)
    {
        try
        {
            return _files.TryGetValue(IdentityFolder + file, out byte[]? json)
                ? [.. JsonDocument.Parse(json).RootElement.EnumerateObject()]
                : [];
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw new IOException($"{_archive}: {file} is damaged: {failure.Message}", failure);
        }
    }
}
