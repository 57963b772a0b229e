using System.Globalization;
using Cairn.Primitives.Resources;

namespace Cairn.Drives.Os;

/// <summary>Reads the operating system's limits on open files and threads, and how much of them is in use.</summary>
public static class SystemLimits
{
    /// <summary>The usual limit, for systems that do not report theirs.</summary>
    private const int DefaultOpenFiles = 1 << 20;

    private static readonly Lazy<string[]> ThreadLimitFiles =
        new(() => [.. SystemMemory.FindLimitFiles("/", "pids", ["pids.max"], ["pids.max"])]);

    /// <summary>The runtime has already raised the soft limit to the hard limit.</summary>
    public static DescriptorBudget FindDescriptors()
    {
        foreach (string line in SystemMemory.ReadLines("/proc/self/limits"))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["Max", "open", "files", string soft, ..]
                && int.TryParse(soft, CultureInfo.InvariantCulture, out int limit))
            {
                return new DescriptorBudget(limit);
            }
        }

        return new DescriptorBudget(DefaultOpenFiles);
    }

    /// <summary>Returns <see cref="int.MaxValue"/> if no descriptor is left to count them with, and 0 if the system hides them.</summary>
    public static int CountOpenFiles()
    {
        try
        {
            return Directory.EnumerateFileSystemEntries("/proc/self/fd").Count();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return OsFault.IsOutOfDescriptors(failure) ? int.MaxValue : 0;
        }
    }

    /// <summary>Reports a cgroup of this process that has used nine tenths of its threads.</summary>
    public static ResourceShortage? FindThreadShortage()
    {
        foreach (string file in ThreadLimitFiles.Value)
        {
            if (ReadNumber(file) is { } limit && ReadNumber(Path.ChangeExtension(file, "current")) is { } used && used > limit * 0.9)
            {
                string message = $"The node's cgroup uses {used} of its {limit} threads. At the limit, SQL workers cannot start and "
                    + "the process may end. Raise TasksMax in systemd, or the container's limit on process IDs.";
                return new ResourceShortage("threads", message, IsExhausted: used >= limit);
            }
        }

        return null;
    }

    private static long? ReadNumber(string file) =>
        SystemMemory.ReadLines(file) is [string text] && long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
}
