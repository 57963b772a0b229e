using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>The limit is read from sample files, laid out as the kernel shows them to containers and to systemd units.</summary>
public sealed class MemoryLimitTests : IDisposable
{
    private const long MiB = 1 << 20;
    private const string V2 = "30 23 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate";

    private readonly string _root = Directory.CreateTempSubdirectory("cairn-memory-").FullName;

    [Fact]
    public void A_container_with_cgroup_v2_has_its_limit_at_the_mount_point() =>
        Assert.Equal(Cgroup(512), Find("0::/", V2, ("memory.max", "536870912"), ("memory.high", "max")));

    [Fact]
    public void The_lowest_limit_of_a_unit_and_its_slices_applies() => Assert.Equal(
        Cgroup(1024),
        Find(
            "0::/system.slice/cairn.service",
            V2,
            ("system.slice/memory.max", "1073741824"),
            ("system.slice/cairn.service/memory.max", "2147483648"),
            ("user.slice/memory.max", "1048576")));

    [Fact]
    public void The_throttling_limit_of_cgroup_v2_applies() =>
        Assert.Equal(Cgroup(256), Find("0::/a", V2, ("a/memory.max", "max"), ("a/memory.high", "268435456")));

    [Fact]
    public void A_container_with_cgroup_v1_sees_its_group_at_the_mount_point() => Assert.Equal(
        Cgroup(512),
        Find(
            "5:cpu,cpuacct:/other\n4:memory:/a\\x2db c\n0::/",
            "39 32 0:34 /other /sys/fs/cgroup/cpu ro - cgroup cgroup rw,cpu,cpuacct\n"
            + "40 32 0:35 /a\\134x2db\\040c /sys/fs/cgroup/memory ro master:9 - cgroup cgroup rw,memory",
            ("memory/memory.limit_in_bytes", "536870912")));

    [Theory]
    [InlineData("0::/", V2, "memory.max", "max")]
    [InlineData("0::/", V2, "memory.max", "68719476736")]
    [InlineData("4:memory:/", "40 32 0:35 / /sys/fs/cgroup rw - cgroup cgroup rw,memory", "memory.limit_in_bytes", "9223372036854771712")]
    [InlineData("", "", "memory.max", "536870912")]
    public void Without_a_lower_limit_the_machine_sets_it(string groups, string mounts, string file, string value) =>
        Assert.Equal(new MemoryLimit(8192 * MiB, MemorySource.Machine), Find(groups, mounts, (file, value)));

    [Theory]
    [InlineData(256, 4, false)]
    [InlineData(512, 4, true)]
    [InlineData(512, 16, true)]
    [InlineData(4096, 60, true)]
    [InlineData(32 << 10, 60, false)]
    [InlineData(512 << 10, 60, true)]
    public void All_parts_together_stay_below_the_limit(long mebibytes, int drives, bool hasTables)
    {
        MemoryBudget budget = new(Cgroup(mebibytes), hasTables, TimeProvider.System);
        OsDriveOptions options = Options().FitInto(budget, drives);
        Assert.InRange(options.Index.CacheBytes, MiB, options.Index.MaxCacheBytes);
        Assert.InRange(options.Index.MaxCacheBytes + (drives * options.Index.WriteBufferBytes), MiB, budget.IndexBytes);
        Assert.InRange(budget.IndexBytes + budget.HeapBytes + budget.Queries.CapacityBytes, MiB, (mebibytes - 64) * MiB);
        Assert.InRange(budget.RequestBytes + budget.CacheBytes + budget.IdleBufferBytes, MiB, budget.HeapBytes * 2 / 3);
    }

    [Theory]
    [InlineData(512, 512)]
    [InlineData(8191, 512)]
    [InlineData(8192, 1024)]
    [InlineData(12_000, 1024)]
    [InlineData(16_384, 2048)]
    [InlineData(1 << 20, 2048)]
    public void Steps_of_transfers_grow_with_the_limit(long mebibytes, int kibibytes) =>
        Assert.Equal(kibibytes << 10, new MemoryBudget(Cgroup(mebibytes), hasTables: false, TimeProvider.System).StepBytes);

    [Theory]
    [InlineData(4, 4, 190, 190)]
    [InlineData(64, 12, 389, 5656)]
    [InlineData(512, 60, 3120, 47_043)]
    public void The_index_cache_grows_with_the_limit(long gibibytes, int drives, long firstMebibytes, long maxMebibytes)
    {
        MemoryBudget budget = new(Cgroup(gibibytes << 10), hasTables: true, TimeProvider.System);
        OsDriveOptions options = Options().FitInto(budget, drives);
        Assert.Equal(firstMebibytes, options.Index.CacheBytes / MiB);
        Assert.Equal(maxMebibytes, options.Index.MaxCacheBytes / MiB);
        Assert.Equal(Options().Index.WriteBufferBytes, options.Index.WriteBufferBytes);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private static MemoryLimit Cgroup(long mebibytes) => new(mebibytes * MiB, MemorySource.Cgroup);

    private static OsDriveOptions Options()
    {
        SimProcess process = new World(1).Root;
        return new OsDriveOptions { Time = process.Time, Entropy = process.Entropy, Scheduler = process.Work };
    }

    private MemoryLimit Find(string groups, string mounts, params (string File, string Value)[] limits)
    {
        Write("proc/meminfo", "MemTotal:        8388608 kB\nMemFree:          123456 kB");
        Write("proc/self/cgroup", groups);
        Write("proc/self/mountinfo", "23 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n" + mounts);
        Array.ForEach(limits, limit => Write("sys/fs/cgroup/" + limit.File, limit.Value));
        return SystemMemory.FindLimit(_root);
    }

    private void Write(string path, string text)
    {
        string file = Path.Join(_root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text + "\n");
    }
}
