using System.Globalization;

namespace Cairn.Drives.Os;

/// <summary>Explains why this process may not use a folder, and gives the command that fixes it.</summary>
/// <remarks>The advice for a container is for its host, which knows neither the container's users nor its paths.</remarks>
public static class AccessAdvice
{
    private const string Users = "/etc/passwd";

    private static UnixUser Own => ProcessUser.Current;

    private static bool HasName => ContainerMounts.Own is null && Environment.UserName.Length > 0;

    private static string Me => HasName ? Environment.UserName : $"user {Own.Id}";

    private static string NewOwner => HasName ? Environment.UserName + ":" : $"{Own.Id}:{Own.Group}";

    /// <summary>
    /// Returns the text that completes "The drive at P cannot be used: ", or null if the permissions are sufficient.
    /// </summary>
    public static string? For(string path)
    {
        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        string parent = "/";
        foreach (string above in Above(folder).TakeWhile(above => PathStatus.Find(above) is not null))
        {
            parent = above;
            if (!LinuxCalls.MayUse(above, LinuxCalls.Enter))
            {
                return $"{Me} has no permission to enter {above}; {DescribeCommand("chmod o+x", above)}";
            }
        }

        bool exists = PathStatus.Find(folder) is not null;
        if (Mount.Find(exists ? folder : parent) is { IsReadOnly: true })
        {
            return $"{folder} is on a read-only file system; mount a writable one there";
        }

        if (!exists)
        {
            string remedy = ContainerMounts.Own is not { } mounts
                ? $"run mkdir -p {Quote(folder)} && chown {NewOwner} {Quote(folder)}"
                : DescribeChown("chown", mounts.Find(parent) is null ? folder : parent);
            return LinuxCalls.MayUse(parent, LinuxCalls.Write) ? null : $"{Me} has no permission to create it; {remedy}";
        }

        // An earlier run as another user may have left files that this user may not write.
        string? inside = LinuxCalls.MayUse(folder, LinuxCalls.Read | LinuxCalls.Enter)
            ? OwnEntries.List(folder).Select(name => Path.Join(folder, name)).FirstOrDefault(entry => Denied(entry) is not null)
            : null;
        string? denied = Denied(folder) is null ? inside : folder;
        string flag = inside is null ? "" : " -R";
        return denied is null ? null
            : PathStatus.Find(denied)?.Owner == Own.Id
                ? $"{denied} denies access to its owner; {DescribeCommand($"chmod{flag} u+rwX", folder)}"
            : $"{denied} belongs to {OwnerOf(denied)}; {DescribeChown("chown" + flag, folder)}";
    }

    /// <summary>Returns a failure's message. If access was denied in a container, it adds who needs access.</summary>
    public static string Explain(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        bool isDenied = failure is UnauthorizedAccessException or { InnerException: UnauthorizedAccessException };
        return isDenied && failure is not DriveIoException && ContainerMounts.Own is not null
            ? $"{failure.Message} This container runs as {NewOwner}, so give that user access on the host."
            : failure.Message;
    }

    /// <summary>Returns a clause that says how to run a command, such as "chmod 600", on a path.</summary>
    public static string DescribeCommand(string command, string path)
    {
        if (ContainerMounts.Own is not { } mounts)
        {
            return $"run {command} {Quote(path)}";
        }

        if (mounts.Find(path) is not { } mount)
        {
            return $"mount a host folder or file at {path}, and run {command} on it on the host";
        }

        // The host may have mounted that file system anywhere, so only the end of its path is known.
        string end = mount.Root.TrimEnd('/') + ContainerMounts.Resolve(path)[mount.Point.Length..];
        return $"on the host, run {command} PATH, where PATH is the source of {path}"
            + (end.Length == 0 ? "" : $" and ends in {Quote(end)}");
    }

    private static string DescribeChown(string command, string path) => ContainerMounts.Own?.Find(path) switch
    {
        not null when Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not null =>
            $"set the pod's securityContext.fsGroup to {Own.Group}, or {DescribeCommand($"{command} {NewOwner}", path)}",
        { FileSystem: "tmpfs", Root: "/" } => $"mount the tmpfs with the options uid={Own.Id},gid={Own.Group}",

        // Docker gives an empty volume the owner of the image's folder each time it creates a container.
        { Root: var root } when root.EndsWith("/_data", StringComparison.Ordinal) =>
            $"mount the volume with the option nocopy, and {DescribeCommand($"{command} {NewOwner}", path)}",
        _ => DescribeCommand($"{command} {NewOwner}", path),
    };

    private static string Quote(string path) => path.All(c => char.IsLetterOrDigit(c) || c is '/' or '.' or '-' or '_')
        ? path
        : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";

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
        if (ContainerMounts.Own is not null)
        {
            return $"user {id}, but this container runs as {Me}";
        }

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
