using Cairn.Drives;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>One wait reports a lost write, and every fdatasync succeeds, as it does in Linux after that.</summary>
public sealed class WriteBackTests : IDisposable
{
    private const int IoError = 5;
    private const int NoSpace = 28;
    private const int NoSuchCall = 38;

    private static readonly byte[] Mebibyte = new byte[1 << 20];

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-write-back-").FullName;
    private readonly CancellationToken _stop = TestContext.Current.CancellationToken;
    private readonly DriveThreads _threads = new("test", count: 1, limit: 64) { IsSlow = true };

    [Theory]
    [InlineData(3, 1, IoError, DriveFault.Io)]
    [InlineData(9, 1, NoSpace, DriveFault.Full)]
    [InlineData(11, 1, IoError, DriveFault.Io)]
    [InlineData(11, 2, IoError, DriveFault.Io)]
    [InlineData(17, 1, IoError, DriveFault.Io)]
    public async Task A_lost_piece_fails_every_sync(int mebibytes, int failingWait, int error, DriveFault fault)
    {
        SyncBatches syncs = new(_threads) { WriteBack = new LosingKernel(failingWait, error) };
        await using OsDriveFile file = Create("file", syncs, _threads);

        // Only a write that begins another piece notices the loss.
        Exception? noticed = await Record.ExceptionAsync(() => WriteAsync(file, mebibytes));
        Assert.Equal(mebibytes << 20 >= 2 * OsDriveFile.PieceSize, noticed is DriveIoException);
        await ExpectFaultAsync(fault, file.SyncAsync(_stop).AsTask());
        await ExpectFaultAsync(fault, file.SyncAsync(_stop).AsTask());
    }

    [Fact]
    public async Task A_loss_in_a_batch_fails_every_sync_of_that_file_and_of_no_other()
    {
        SyncBatches syncs = new(_threads) { WriteBack = new LosingKernel(failingWait: 1, IoError) };
        await using OsDriveFile earlier = Create("earlier", syncs, _threads);
        await using OsDriveFile lost = Create("lost", syncs, _threads);
        await using OsDriveFile neighbor = Create("neighbor", syncs, _threads);
        await WriteAsync(lost, 1);
        await WriteAsync(neighbor, 1);

        using ManualResetEventSlim gate = new();
        List<Task> others = [_threads.RunAsync(() => gate.Wait(_stop)), earlier.SyncAsync(_stop).AsTask()];
        Task failing = lost.SyncAsync(_stop).AsTask();
        others.Add(neighbor.SyncAsync(_stop).AsTask());
        gate.Set();

        await Task.WhenAll(others);
        await ExpectFaultAsync(DriveFault.Io, failing);
        await ExpectFaultAsync(DriveFault.Io, lost.SyncAsync(_stop).AsTask());
    }

    [Fact]
    public async Task A_fast_device_leaves_the_report_to_the_sync()
    {
        LosingKernel kernel = new(failingWait: 1, IoError);
        using DriveThreads fast = new("test", count: 1, limit: 64);
        await using OsDriveFile file = Create("file", new SyncBatches(fast) { WriteBack = kernel }, fast);
        await WriteAsync(file, 9);
        Assert.Equal((1, 0), (kernel.Calls, kernel.Waits));
    }

    [Fact]
    public async Task A_system_without_the_call_still_syncs()
    {
        SyncBatches syncs = new(_threads) { WriteBack = new RefusingKernel() };
        await using OsDriveFile file = Create("file", syncs, _threads);
        await WriteAsync(file, 3);
        await file.SyncAsync(_stop);
        Assert.Equal((1, 1L), (file.PieceCount, syncs.Count));
    }

    public void Dispose()
    {
        _threads.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static async Task ExpectFaultAsync(DriveFault fault, Task sync) =>
        Assert.Equal(fault, (await Assert.ThrowsAsync<DriveIoException>(() => sync)).Fault);

    private async Task WriteAsync(OsDriveFile file, int mebibytes)
    {
        for (long step = 0; step < mebibytes; step++)
        {
            await file.WriteAsync(step << 20, Mebibyte, _stop);
        }
    }

    private OsDriveFile Create(string name, SyncBatches syncs, DriveThreads threads)
    {
        SafeFileHandle handle = File.OpenHandle(Path.Combine(_folder, name), FileMode.CreateNew, FileAccess.ReadWrite);
        return new(handle, threads, DevicePace.ForReads(), syncs) { Backlog = new WriteBacklog(long.MaxValue) };
    }

    private sealed class LosingKernel(int failingWait, int error) : WriteBack
    {
        private const uint WaitBeforeOrAfter = 5;

        public int Calls { get; private set; }

        public int Waits { get; private set; }

        protected override int SyncRange(SafeFileHandle file, long offset, long length, uint flags)
        {
            Calls++;
            return (flags & WaitBeforeOrAfter) != 0 && ++Waits == failingWait ? error : 0;
        }
    }

    private sealed class RefusingKernel : WriteBack
    {
        protected override int SyncRange(SafeFileHandle file, long offset, long length, uint flags) => NoSuchCall;
    }
}
