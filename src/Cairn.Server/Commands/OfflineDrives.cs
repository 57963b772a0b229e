using Cairn.Cluster.Topology;
using Cairn.Drives.Mounting;

namespace Cairn.Server.Commands;

/// <summary>The drives that a command for a stopped node names.</summary>
internal static class OfflineDrives
{
    /// <returns>False: a pattern is no path, and the user was told.</returns>
    public static bool TryExpand(string[] patterns, string command, out List<string> paths)
    {
        paths = [];
        foreach (string pattern in patterns)
        {
            if (!RangePattern.TryExpand(pattern, TopologyLimits.MaxDrivesPerNode, out IReadOnlyList<string> expanded, out string problem))
            {
                Console.Error.WriteLine($"cairn {command}: '{pattern}' {problem}");
                return false;
            }

            paths.AddRange(expanded.Select(Path.GetFullPath).Select(Locate));
        }

        return true;
    }

    // After a conversion in place, users keep naming the folders that they gave to MinIO.
    private static string Locate(string path) => Directory.Exists(NestedDrive.PathIn(path)) ? NestedDrive.PathIn(path) : path;
}
