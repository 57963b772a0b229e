using System.Runtime.InteropServices;
using Cairn.Drives.Index.RocksDb;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class RocksDbEnvironmentTests
{
    // Below the size from which the C library maps a block by itself.
    private const int BlockBytes = 96 << 10;
    private const int Blocks = 1_000;

    [Fact]
    public void Memory_that_was_freed_between_blocks_in_use_goes_back_to_the_system()
    {
        using RocksDbEnvironment environment = new();
        nint[] blocks = [.. Enumerable.Range(0, Blocks).Select(_ => Marshal.AllocHGlobal(BlockBytes))];
        Array.ForEach(blocks, block => Marshal.WriteByte(block, BlockBytes / 2, 1));
        nint[] freed = [.. blocks.Where((_, index) => index % 2 == 0)];
        Array.ForEach(freed, Marshal.FreeHGlobal);

        environment.ReleaseFreedMemory();
        int resident = freed.Count(block => IsResident(block + (BlockBytes / 2)));

        Array.ForEach([.. blocks.Except(freed)], Marshal.FreeHGlobal);
        // Other tests may have taken some of the holes.
        Assert.InRange(resident, 0, freed.Length / 2);
    }

    private static bool IsResident(nint address) =>
        AskResidence(address - (address % Environment.SystemPageSize), 1, out byte state) == 0 && (state & 1) == 1;

    [DllImport("libc", EntryPoint = "mincore")]
    private static extern int AskResidence(nint page, nuint length, out byte state);
}
