using System.Globalization;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Tables;
using Microsoft.Win32.SafeHandles;

namespace Cairn.SystemTests.Crash;

/// <summary>A crash in native code leaves a dump if the settings of docs/operate/troubleshooting.md ask for one.</summary>
[Trait("suite", "system")]
public sealed class CrashDumpTests : IDisposable
{
    private readonly ScratchFolder _dumps = new();
    private readonly TableClient _tables = new(FreePorts.Pick());

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_crash_in_RocksDB_leaves_a_dump_only_if_dumps_are_on(bool isOn)
    {
        await using ProcessNode node = await StartAsync(isOn);
        node.Freeze();
        DestroyCode(node.ProcessId, "librocksdb.so");
        node.Terminate();
        node.Thaw();

        // At the latest, the node calls the library when it closes its drives.
        Assert.InRange(await node.WaitForExitAsync(), 129, 255);
        AssertDump(isOn, $"cairn.{node.ProcessId}.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_crash_in_DuckDB_leaves_a_dump_only_if_dumps_are_on(bool isOn)
    {
        Assert.SkipUnless(
            File.ReadAllText("/proc/sys/kernel/core_pattern").StartsWith("core", StringComparison.Ordinal),
            "This kernel does not write core files into the working directory.");
        await using ProcessNode node = await StartAsync(isOn);
        await Eventually.HoldsAsync(_tables.IsHealthyAsync);
        Assert.Equal(["1"], await _tables.QueryAsync("SELECT 1"));
        int worker = Assert.Single(ProcessTree.ListChildren(node.ProcessId));
        DestroyCode(worker, "libduckdb.so");

        // The node repeats the statement on a new worker.
        Assert.Equal(["2"], await _tables.QueryAsync("SELECT 2"));
        Assert.DoesNotContain(worker, ProcessTree.ListChildren(node.ProcessId));
        AssertDump(isOn, $"sql-worker.{worker}.");
    }

    public void Dispose()
    {
        _tables.Dispose();
        _dumps.Dispose();
    }

    /// <summary>Overwrites the process's copy of a library with bytes that are no instruction on x64 or arm64.</summary>
    private static void DestroyCode(int process, string library)
    {
        string mapping = File.ReadLines($"/proc/{process}/maps").Single(line =>
            line.Contains(" r-xp ", StringComparison.Ordinal) && line.EndsWith(library, StringComparison.Ordinal));
        long[] range = [.. mapping.Split(' ')[0].Split('-').Select(end => long.Parse(end, NumberStyles.HexNumber))];
        byte[] invalid = new byte[range[1] - range[0]];
        Array.Fill(invalid, (byte)0xFF);
        using SafeFileHandle memory = File.OpenHandle($"/proc/{process}/mem", FileMode.Open, FileAccess.Write);
        RandomAccess.Write(memory, invalid, range[0]);
    }

    private Task<ProcessNode> StartAsync(bool hasDumps) => ProcessNode.StartNewAsync(new ProcessNodeOptions
    {
        DriveCount = 1,
        Environment = new Dictionary<string, string>(_tables.NodeEnvironment)
        {
            ["DOTNET_DbgEnableMiniDump"] = hasDumps ? "1" : "0",
            ["DOTNET_DbgMiniDumpName"] = _dumps.Combine("cairn.%p.%t.core"),
        },
    });

    private void AssertDump(bool isExpected, string prefix)
    {
        FileInfo[] files = new DirectoryInfo(_dumps.Location).GetFiles();
        if (!isExpected)
        {
            Assert.Empty(files);
            return;
        }

        FileInfo dump = Assert.Single(files);
        Assert.StartsWith(prefix, dump.Name, StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, dump.UnixFileMode);

        // See elf(5) for the header.
        const int TypeOffset = 16, CoreType = 4;
        using BinaryReader reader = new(dump.OpenRead());
        byte[] header = reader.ReadBytes(TypeOffset + 1);
        Assert.Equal("\u007fELF"u8, header.AsSpan(0, 4));
        Assert.Equal(CoreType, header[TypeOffset]);
        Measured.Write($"{dump.Name} has {dump.Length >> 20} MiB.");
    }
}
