namespace Cairn.Benchmarks.HardDisks;

/// <summary>A cgroup that limits the memory of a server, including its page cache.</summary>
/// <remarks>Ownership: disposing removes the cgroup, so its processes must have exited.</remarks>
internal sealed class MemoryGroup : IDisposable
{
    private readonly string _folder;

    public MemoryGroup(int mebibytes)
    {
        // In cgroup v2, only the root can have both processes and children with limits.
        string? ownV1 = File.ReadLines("/proc/self/cgroup")
            .Select(line => line.Split(':', 3))
            .FirstOrDefault(fields => fields[1] == "memory")?[2];
        string parent = ownV1 is null ? "/sys/fs/cgroup" : $"/sys/fs/cgroup/memory{ownV1}";
        _folder = Directory.CreateDirectory($"{parent}/cairn-bench-{Environment.ProcessId}").FullName;
        string limit = ownV1 is null ? "memory.max" : "memory.limit_in_bytes";
        File.WriteAllText($"{_folder}/{limit}", $"{mebibytes}M");
    }

    /// <summary>A command that runs its arguments in the cgroup.</summary>
    public string[] Launcher => ["sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"", _folder];

    public void Dispose() => Directory.Delete(_folder);
}
