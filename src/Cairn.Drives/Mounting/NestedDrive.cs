using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>The paths of a Cairn drive that is nested in a drive of MinIO, which is called its root.</summary>
public static class NestedDrive
{
    /// <summary>MinIO ignores this folder, because a bucket name cannot start with a dot.</summary>
    public const string FolderName = ".cairn";

    private const string Suffix = $"/{FolderName}/converted-drive";

    /// <summary>Returns the folder that holds all of Cairn's files in a root.</summary>
    public static string FolderIn(string root) => Path.Join(root, FolderName);

    public static string PathIn(string root) => Path.TrimEndingDirectorySeparator(root) + Suffix;

    /// <summary>Returns the root of a nested drive, or null for any other path.</summary>
    public static string? FindRoot(string path) => path.EndsWith(Suffix, StringComparison.Ordinal) ? path[..^Suffix.Length] : null;

    /// <summary>Creates Cairn's folder in a root that exists. The folder and its entries are durable on return.</summary>
    public static void EnsureFolder(string root)
    {
        try
        {
            Directory.CreateDirectory(FolderIn(root));
            LinuxCalls.SyncDirectory(FolderIn(root));
            LinuxCalls.SyncDirectory(root);
        }
        catch (UnauthorizedAccessException failure)
        {
            string advice = AccessAdvice.For(root) ?? $"make {root} writable";
            throw new IOException($"{FolderIn(root)} cannot be created: {advice}, or run Cairn as the user that ran MinIO.", failure);
        }
    }
}
