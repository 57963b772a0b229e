using System.Buffers.Binary;
using System.IO.Enumeration;
using System.Security.Cryptography;
using System.Text;
using Cairn.Drives.Os;
using Cairn.Http.Targets;
using Cairn.MinioDrives;
using Cairn.Primitives.Files;

namespace Cairn.Server.Conversion;

/// <summary>Detects changes to MinIO's files without reading their content.</summary>
internal static class MinioFiles
{
    /// <summary>The fingerprint of a folder that cannot be listed completely.</summary>
    public const string Unreadable = "unreadable";

    /// <summary>The fingerprint of a folder that has no files or does not exist.</summary>
    public const string Empty = "00000000000000000000000000000000";

    /// <summary>Whether a name can belong to a bucket or a system folder. It then cannot lead to Cairn's files or off the drive.</summary>
    public static bool IsTopFolder(string name) =>
        MinioDriveSource.SystemFolders.Contains(name) || (name is [not '.', ..] && !name.AsSpan().ContainsAny('/', '\0'));

    /// <summary>Lists the folders of a drive that may be buckets.</summary>
    public static IEnumerable<string> ListTopFolders(DriveRoot root) => root.HasMinio
        ? new DirectoryInfo(root.Location).EnumerateDirectories().Select(folder => folder.Name)
            .Where(name => name is [not '.', ..] && (BucketName.IsValid(name) || !Housekeeping.IsName(name)))
        : [];

    /// <summary>Reads when the temporary folder last changed. MinIO recreates it at every start, and uses it for every upload.</summary>
    public static DateTime ReadLastActivity(string root) =>
        MinioDriveSource.SystemFolders.Max(name => Directory.GetLastWriteTimeUtc(Path.Join(root, name, "tmp")));

    /// <summary>Reads the fingerprints of the buckets and the system folders on one drive.</summary>
    public static SortedDictionary<string, string> ReadFingerprints(
        string root, IEnumerable<string> buckets, CancellationToken cancellationToken) => new(
        buckets.Concat(MinioDriveSource.SystemFolders)
            .ToDictionary(name => name, name => ReadFingerprint(Path.Join(root, name), IsHousekeeping, cancellationToken)),
        StringComparer.Ordinal);

    /// <summary>Whether a folder still has a recorded fingerprint. Those of releases up to 0.4.0 cover housekeeping too.</summary>
    public static bool HasFingerprint(string folder, string fingerprint, CancellationToken cancellationToken) =>
        ReadFingerprint(folder, IsHousekeeping, cancellationToken) == fingerprint
        || ReadFingerprint(folder, _ => false, cancellationToken) == fingerprint;

    // A key can have any name, so the files in which MinIO stores an object always count.
    private static bool IsHousekeeping(string path) => Housekeeping.IsInPath(path)
        && Path.GetFileName(path).Split('.') is not (["xl", "meta" or "json"] or ["fs", "json"] or ["part", [.., >= '0' and <= '9']]);

    /// <summary>Adds up a hash of the path, size and time of each file. A sum needs no sorting, so memory use stays low.</summary>
    private static string ReadFingerprint(string folder, Func<string, bool> isSkipped, CancellationToken cancellationToken)
    {
        bool isSystem = MinioDriveSource.SystemFolders.Contains(Path.GetFileName(folder));
        UInt128 sum = 0;
        try
        {
            foreach ((string path, long size, long ticks) in PathStatus.IsEntry(folder) ? ListFiles(folder) : [])
            {
                cancellationToken.ThrowIfCancellationRequested();
                if ((!isSystem || IsConverted(path)) && !isSkipped(path))
                {
                    byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{path}\0{size:x}\0{ticks:x}"));
                    sum = unchecked(sum + BinaryPrimitives.ReadUInt128LittleEndian(hash));
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The other drives may still have enough shards, so this does not end a conversion.
            return Unreadable;
        }

        return $"{sum:x32}";
    }

    // MinIO rewrites the rest of its system folder, such as usage statistics, even if no client writes anything.
    private static bool IsConverted(string path) => path.Split('/') is ["config", "iam", not ("sts" or "format.json"), ..]
        or ["buckets", _, ".metadata.bin", ..] or ["buckets", [not '.', ..], [not '.', ..], .., "fs.json"];

    private static IEnumerable<(string Path, long Size, long Ticks)> ListFiles(string folder) =>
        new FileSystemEnumerable<(string, long, long)>(
            folder,
            (ref entry) => (entry.ToFullPath()[(folder.Length + 1)..], entry.Length, entry.LastWriteTimeUtc.Ticks),
            new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0, IgnoreInaccessible = false })
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory,
            ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        }.AsEnumerable();
}
