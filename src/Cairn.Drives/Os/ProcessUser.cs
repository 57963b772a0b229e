using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>Changes the user of a process that was started as root.</summary>
/// <remarks>
/// Concurrency: the C library applies each change to all threads, so no other thread may be opening files meanwhile.
/// See: credentials(7), and "Effect of user ID changes on capabilities" in capabilities(7).
/// </remarks>
public static partial class ProcessUser
{
    private const int SetDumpable = 4;
    private const string UserMap = "/proc/self/uid_map";

    public static UnixUser Current => new(GetUser(), GetGroup());

    public static bool IsRoot => GetUser() == 0;

    /// <summary>Whether root of this namespace is an ordinary user of the host, as under a rootless engine.</summary>
    /// <remarks>
    /// Such an engine maps root alone to the user who runs it, and all other users to that user's subordinate IDs.
    /// An engine that runs as root maps one range, if any. See: user_namespaces(7).
    /// </remarks>
    public static bool IsRootless => PathStatus.IsFile(UserMap) && File.ReadLines(UserMap)
        .Any(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["0", not "0", "1"]);

    /// <summary>Whether the current user may read a file, or list and enter a folder.</summary>
    public static bool MayRead(string path) => LinuxCalls.MayUse(path, LinuxCalls.Read)
        && (!PathStatus.IsFolder(path) || LinuxCalls.MayUse(path, LinuxCalls.Enter));

    public static bool MayWrite(string path) => LinuxCalls.MayUse(path, LinuxCalls.Write);

    /// <summary>Whether the process has the capabilities to become a user, and its namespace has that user.</summary>
    public static bool CanBecome(UnixUser user)
    {
        uint group = GetGroup();
        bool isChanged = TryChange(user, saved: default);
        ReturnToRoot(group);
        return isChanged;
    }

    /// <summary>Evaluates a function as a user, and then becomes root again.</summary>
    /// <exception cref="DriveIoException">The process cannot become that user.</exception>
    public static T EvaluateAs<T>(UnixUser user, Func<T> function)
    {
        uint group = GetGroup();
        try
        {
            Change(user, saved: default);
            return function();
        }
        finally
        {
            ReturnToRoot(group);
        }
    }

    /// <summary>Becomes a user permanently. The process loses all capabilities.</summary>
    /// <exception cref="DriveIoException">The process cannot become that user.</exception>
    public static void Become(UnixUser user)
    {
        Change(user, saved: user);

        // The change has given the files in /proc/self to root, but metrics and crash dumps read them.
        _ = Control(SetDumpable, 1, 0, 0, 0);
    }

    private static void Change(UnixUser user, UnixUser saved)
    {
        if (!TryChange(user, saved))
        {
            throw OsFault.FromErrno(Marshal.GetLastPInvokeError(), $"Changing to the user {user}");
        }
    }

    private static bool TryChange(UnixUser user, UnixUser saved)
    {
        // Groups other than root's were added on purpose, such as by group_add or fsGroup.
        uint[] groups = new uint[GetGroups(0, [])];
        _ = GetGroups(groups.Length, groups);
        groups = [.. groups.Where(group => group != 0)];
        return SetGroups((nuint)groups.Length, groups) == 0
            && SetGroup(user.Group, user.Group, saved.Group) == 0
            && SetUser(user.Id, user.Id, saved.Id) == 0;
    }

    private static void ReturnToRoot(uint group)
    {
        if (SetUser(0, 0, 0) != 0 || SetGroup(group, group, group) != 0)
        {
            throw OsFault.FromErrno(Marshal.GetLastPInvokeError(), "Changing back to root");
        }
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    private static partial uint GetGroup();

    [LibraryImport("libc", EntryPoint = "getgroups")]
    private static partial int GetGroups(int count, [Out] uint[] groups);

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static partial int SetGroups(nuint count, [In] uint[] groups);

    [LibraryImport("libc", EntryPoint = "setresgid", SetLastError = true)]
    private static partial int SetGroup(uint real, uint effective, uint saved);

    [LibraryImport("libc", EntryPoint = "setresuid", SetLastError = true)]
    private static partial int SetUser(uint real, uint effective, uint saved);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nuint second, nuint third, nuint fourth, nuint fifth);
}
