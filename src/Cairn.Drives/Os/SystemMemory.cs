using System.Globalization;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Os;

/// <summary>Finds out how much memory this process may use.</summary>
/// <remarks>
/// A cgroup is bound by its own limit and by those of its parents. See the kernel's documentation of cgroup v1 (memory.limit_in_bytes)
/// and cgroup v2 (memory.max, and memory.high, above which the kernel throttles the process).
/// </remarks>
public static class SystemMemory
{
    /// <summary>The smallest of the machine's memory, the cgroup's limit, and what the runtime's heap limit allows.</summary>
    public static MemoryLimit FindLimit()
    {
        // In a container the runtime limits its heap to three quarters of the cgroup's limit. An explicit heap limit is read likewise.
        MemoryLimit limit = FindLimit("/");
        long implied = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 3 * 4;
        return implied + (1 << 20) < limit.Bytes ? new MemoryLimit(implied, MemorySource.HeapLimit) : limit;
    }

    /// <summary>
    /// Divides a limit into a budget, and makes the garbage collector keep the heap within its share.
    /// </summary>
    public static MemoryBudget Apply(MemoryLimit limit, bool hasTables, int maxTransfers = int.MaxValue)
    {
        MemoryBudget budget = new(limit, hasTables, TimeProvider.System, maxTransfers);
        BufferPool.MaxIdleBytes = budget.IdleBufferBytes;
        DirectBuffers.Shared = DirectBuffers.For(budget);
        WriteBacklog.Shared = new WriteBacklog(limit.Bytes / 8);

        // The runtime knows nothing of the indexes and the SQL workers, and would let garbage fill their shares.
        if (limit.Source != MemorySource.Machine && budget.HeapBytes < GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)budget.HeapBytes);
            GC.RefreshMemoryLimit();
        }

        return budget;
    }

    /// <summary>The smaller of the machine's memory and the cgroup's limit.</summary>
    /// <param name="root">The folder that holds proc and sys.</param>
    internal static MemoryLimit FindLimit(string root)
    {
        long machine = ReadMachineBytes(root);
        long cgroup = long.MaxValue;
        foreach (string file in FindLimitFiles(root, "memory", ["memory.limit_in_bytes"], ["memory.max", "memory.high"]))
        {
            // Without a limit, v2 has the word "max" and v1 has a number that is larger than any machine.
            if (ReadLines(file) is [string text] && long.TryParse(text, CultureInfo.InvariantCulture, out long bytes))
            {
                cgroup = Math.Min(cgroup, bytes);
            }
        }

        return cgroup < machine ? new MemoryLimit(cgroup, MemorySource.Cgroup) : new MemoryLimit(machine, MemorySource.Machine);
    }

    private static long ReadMachineBytes(string root)
    {
        foreach (string line in ReadLines(Path.Join(root, "proc/meminfo")))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["MemTotal:", string kibibytes, "kB"])
            {
                return long.Parse(kibibytes, CultureInfo.InvariantCulture) << 10;
            }
        }

        return GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    }

    /// <summary>The paths that a controller's files would have in this process's cgroups and in their parents.</summary>
    internal static IEnumerable<string> FindLimitFiles(string root, string controller, string[] v1Names, string[] v2Names)
    {
        string[] groups = ReadLines(Path.Join(root, "proc/self/cgroup"));
        foreach (string mount in ReadLines(Path.Join(root, "proc/self/mountinfo")))
        {
            // The fields are: id, parent, device, root, mount point, options, optional fields, "-", type, source, options.
            if (mount.Split(' ') is not [_, _, _, string top, string point, .., "-", string type, _, string options])
            {
                continue;
            }

            bool isV1 = type == "cgroup" && options.Split(',').Contains(controller);
            if ((isV1 || type == "cgroup2") && FindGroup(groups, isV1 ? controller : "") is { } group)
            {
                string[] names = isV1 ? v1Names : v2Names;
                foreach (string folder in ListFolders(Path.Join(root, Unescape(point)), Unescape(top), group))
                {
                    foreach (string name in names)
                    {
                        yield return Path.Join(folder, name);
                    }
                }
            }
        }
    }

    // The list of mounts has octal escapes for these. Names of systemd's units often contain backslashes.
    private static string Unescape(string path) =>
        path.Replace(@"\040", " ", StringComparison.Ordinal).Replace(@"\134", @"\", StringComparison.Ordinal);

    // Each line is "id:controllers:path". The line of v2 names no controller.
    private static string? FindGroup(string[] groups, string controller) => groups
        .Select(line => line.Split(':', 3))
        .FirstOrDefault(fields => fields.Length == 3 && fields[1].Split(',').Contains(controller))?[2];

    /// <summary>The folders from a mount point down to a cgroup. A container's mount shows only the cgroups below its top.</summary>
    private static IEnumerable<string> ListFolders(string point, string top, string group)
    {
        string[] below = Path.GetRelativePath(top, group).Split('/');
        if (below[0] == "..")
        {
            yield break;
        }

        yield return point;
        foreach (string name in below)
        {
            point = Path.Join(point, name);
            yield return point;
        }
    }

    internal static string[] ReadLines(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The root cgroup has no limit files, and a sandbox may hide any of these.
            return [];
        }
    }
}
