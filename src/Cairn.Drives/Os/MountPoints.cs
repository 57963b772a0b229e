using System.Text.RegularExpressions;

namespace Cairn.Drives.Os;

/// <summary>Where file systems are mounted.</summary>
/// <remarks>
/// Invariant: only resolved paths are compared. If the path to a folder contains a symbolic link, the mount table lists
/// the folder under another name.
/// See: proc_pid_mountinfo(5); the fifth field is the mount point, with blanks and the like as \ooo.
/// </remarks>
internal static partial class MountPoints
{
    private const string Table = "/proc/self/mountinfo";
    private const int DeviceField = 2;
    private const int RootField = 3;
    private const int PathField = 4;
    private const int OptionsField = 5;

    /// <summary>
    /// Whether a file system is mounted exactly at this existing folder. False if the system does not report its
    /// mounts.
    /// </summary>
    /// <exception cref="DriveIoException">The path cannot be followed.</exception>
    public static bool Contains(string path) => ReadTable().Contains(LinuxCalls.ResolvePath(path));

    /// <summary>Finds the nearest mount point at or above a path, which need not exist yet.</summary>
    /// <returns>The resolved mount point. Null for the root, or if the system does not report its mounts.</returns>
    /// <exception cref="DriveIoException">The path cannot be followed.</exception>
    public static string? Over(string path)
    {
        string there = Path.GetFullPath(path);
        while (PathStatus.Find(there) is null)
        {
            there = Path.GetDirectoryName(there)!;
        }

        HashSet<string> table = ReadTable();
        string? folder = LinuxCalls.ResolvePath(there);
        while (folder is not null && !table.Contains(folder))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder is null || Path.GetDirectoryName(folder) is null ? null : folder;
    }

    /// <summary>All mounts, the earliest first. The last three fields are type, source and options of the file system.</summary>
    public static Mount[] Read() => !PathStatus.IsFile(Table) ? [] :
    [
        .. OsFault.Guard(() => File.ReadAllLines(Table))
            .Select(line => line.Split(' '))
            .Where(fields => fields.Length > OptionsField)
            .Select(fields => new Mount(
                Unescape(fields[PathField]),
                fields[DeviceField],
                fields[^3],
                [.. $"{fields[OptionsField]},{fields[^1]}".Split(',').Where(option => !option.Contains('=')).Distinct()])
            {
                Source = Unescape(fields[^2]),
                Root = Unescape(fields[RootField]),
            }),
    ];

    private static HashSet<string> ReadTable() => [.. Read().Select(mount => mount.Point)];

    private static string Unescape(string field) =>
        Octal().Replace(field, match => ((char)Convert.ToInt32(match.Value[1..], 8)).ToString());

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Octal();
}
