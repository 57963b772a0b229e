using System.Globalization;

namespace Cairn.Drives.Os;

/// <summary>Explains why this process may not use a folder, and gives the command that fixes it.</summary>
internal static class AccessAdvice
{
    private const string Users = "/etc/passwd";

    /// <summary>
    /// Returns the text that completes "The drive at P cannot be used: ", or null if the permissions are sufficient.
    /// </summary>
    public static string? For(string path)
    {
        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        string me = Environment.UserName;
        foreach (string above in Above(folder))
        {
            if (PathStatus.Find(above) is null)
            {
                return null;
            }

            if (!LinuxCalls.MayUse(above, LinuxCalls.Enter))
            {
                return $"{me} has no permission to enter {above}; run chmod o+x {above}";
            }
        }

        if (PathStatus.Find(folder) is null)
        {
            return LinuxCalls.MayUse(Path.GetDirectoryName(folder)!, LinuxCalls.Write)
                ? null
                : $"{me} has no permission to create it; run mkdir {folder} && chown {me}: {folder}";
        }

        if (Denied(folder) is not null)
        {
            return $"{folder} belongs to {OwnerOf(folder)}; run chown {me}: {folder}";
        }

        // An earlier run as another user may have left files that this user may not write.
        string? inside = Directory.EnumerateFileSystemEntries(folder).FirstOrDefault(entry => Denied(entry) is not null);
        return inside is null ? null : $"{inside} belongs to {OwnerOf(inside)}; run chown -R {me}: {folder}";
    }

    // The parents are ordered from the root down, because the first one that denies access is the one to fix.
    private static Stack<string> Above(string folder)
    {
        Stack<string> above = new();
        for (string? next = Path.GetDirectoryName(folder); next is not null; next = Path.GetDirectoryName(next))
        {
            above.Push(next);
        }

        return above;
    }

    private static PathStatus? Denied(string path) =>
        PathStatus.Find(path) is { } status
        && !LinuxCalls.MayUse(
            path, LinuxCalls.Read | LinuxCalls.Write | (status.IsDirectory ? LinuxCalls.Enter : 0))
            ? status
            : null;

    private static string OwnerOf(string path)
    {
        string id = PathStatus.Find(path)!.Value.Owner.ToString(CultureInfo.InvariantCulture);
        try
        {
            return File.ReadLines(Users).Select(line => line.Split(':')).FirstOrDefault(
                user => user is [_, _, var known, ..] && known == id)?[0] ?? "user " + id;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "user " + id;
        }
    }
}
