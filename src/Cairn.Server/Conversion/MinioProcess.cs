using Cairn.Cluster.Topology;

namespace Cairn.Server.Conversion;

/// <summary>Looks for a running MinIO whose command line names one of the drives.</summary>
/// <remarks>
/// Purpose: MinIO takes no lock on its drives, so this is the only early warning. It does not see other containers or users.
/// <see cref="MinioFiles"/> detects such a MinIO as soon as it writes.
/// </remarks>
internal static class MinioProcess
{
    /// <exception cref="IOException">MinIO is running on the drives.</exception>
    public static void ThrowIfRunning(IReadOnlyList<DriveRoot> roots)
    {
        foreach (string process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(path[^1])))
        {
            if (ReadDrives(process).Intersect(roots.Select(root => root.Location)).FirstOrDefault() is { } drive)
            {
                throw new IOException($"MinIO is still running on {drive} as process {Path.GetFileName(process)}. Stop it first.");
            }
        }
    }

    private static string[] ReadDrives(string process)
    {
        try
        {
            // In another mount namespace, the same path can be a different folder.
            return Path.GetFileName(ReadLink($"{process}/exe")) is "minio" or "rustfs"
                && ReadLink($"{process}/ns/mnt") == ReadLink("/proc/self/ns/mnt")
                && ReadLink($"{process}/cwd") is ['/', ..] directory
                ? [.. File.ReadAllText($"{process}/cmdline").Split('\0', StringSplitOptions.RemoveEmptyEntries).Skip(1).SelectMany(Expand)
                    .Select(argument => Path.TrimEndingDirectorySeparator(Path.GetFullPath(RemoveHost(argument), directory)))]
                : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The process has ended or belongs to another user.
            return [];
        }
    }

    // A cluster names its drives like http://node1:9000/data1.
    private static string RemoveHost(string argument) =>
        argument.Split('/', 4) is ["http:" or "https:", "", _, var path] ? $"/{path}" : argument;

    private static string? ReadLink(string path) => new FileInfo(path).LinkTarget;

    private static IReadOnlyList<string> Expand(string argument) =>
        RangePattern.TryExpand(argument, TopologyLimits.MaxDrives, out IReadOnlyList<string> paths, out _) ? paths : [];
}
