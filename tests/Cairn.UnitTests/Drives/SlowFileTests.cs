using Cairn.Drives;
using Cairn.Drives.Os;
using Cairn.Drives.Os.Scheduling;
using Cairn.Primitives.Scheduling;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Real files on a device that counts as slow. The tests count calls, and not what the kernel does.</summary>
public sealed class SlowFileTests : IDisposable
{
    private const int Step = (256 << 10) + 32;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-slow-").FullName;
    private readonly CancellationToken _stop = TestContext.Current.CancellationToken;
    private readonly DriveThreads _threads = new("test", count: 1, limit: 64) { IsSlow = true };

    [Theory]
    [InlineData(2, 2, 0)]
    [InlineData(64, 64, 2)]
    [InlineData(32, 32, 1)]
    [InlineData(33, 0, 1)]
    [InlineData(44, 4, 2)]
    public async Task File_is_written_out_in_few_pieces(int steps, int announcedSteps, int pieces)
    {
        byte[] content = NewContent(steps * Step);
        OsDriveFiles files = new(_folder, _threads);
        await using IDriveFile file = await files.CreateAsync("file", announcedSteps * Step, _stop);
        for (int offset = 0; offset < content.Length; offset += Step)
        {
            await file.WriteAsync(offset, content.AsMemory(offset, Step), _stop);
        }

        await file.SyncAsync(_stop);
        Assert.Equal(pieces, Assert.IsType<OsDriveFile>(file).PieceCount);
        await ExpectContentAsync(content);
    }

    [Fact]
    public async Task Pieces_are_small_while_the_node_holds_too_many_unwritten_bytes()
    {
        WriteBacklog backlog = new(maxBytes: 0);
        SyncBatches syncs = new(_threads);
        using SafeFileHandle handle = Create("file");
        await using (OsDriveFile file = new(handle, _threads, DevicePace.ForReads(), syncs) { Backlog = backlog })
        {
            for (int step = 0; step < 13; step++)
            {
                await file.WriteAsync(step * Step, new byte[Step], _stop);
            }

            await file.SyncAsync(_stop);
            Assert.Equal(3, file.PieceCount);
        }

        Assert.False(backlog.IsFull);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(DirectBuffers.Size)]
    [InlineData(DirectBuffers.Size + 5000)]
    public async Task Direct_file_continues_in_pieces_when_its_device_turns_slow(int before)
    {
        byte[] content = NewContent(OsDriveFile.PieceSize + 77);
        DeviceScheduler device = new(TimeProvider.System);
        using DriveThreads threads = new("test", count: 1, limit: 8, device);
        using SafeFileHandle handle = Create("file");
        OsDriveFile cached = new(handle, threads, DevicePace.ForReads(), new SyncBatches(threads));
        await using DirectDriveFile file = new(handle, cached, _threads, new DirectBuffers().TryRent()!, () => { });
        await file.WriteAsync(0, content.AsMemory(0, before), _stop);
        for (int ms = 0; ms < 10_000; ms += 10)
        {
            device.Seeks.Record(DeviceCall.Read(0), ms, ms + 10, hasSlept: true);
        }

        await file.WriteAsync(before, content.AsMemory(before), _stop);
        await file.SyncAsync(_stop);
        Assert.Equal(1, cached.PieceCount);
        await ExpectContentAsync(content);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(3, 4)]
    public async Task Syncs_that_wait_share_a_batch_of_their_class_and_fail_alone(int background, int batches)
    {
        SyncBatches syncs = new(_threads);
        using SafeFileHandle good = Create("good");
        SafeFileHandle closed = Create("closed");
        closed.Dispose();
        using ManualResetEventSlim gate = new();
        List<Task> calls = [_threads.RunAsync(() => gate.Wait(_stop)), syncs.SyncAsync(good, 1)];
        Task failing = syncs.SyncAsync(closed, 1);
        calls.AddRange(Enumerable.Range(0, 10).Select(_ => syncs.SyncAsync(good, 1)));
        using BackgroundScope scope = BackgroundScope.Begin(20);
        calls.AddRange(Enumerable.Range(0, background).Select(_ => syncs.SyncAsync(good, 1)));
        bool hasAnyEnded = calls.Exists(call => call.IsCompleted);
        gate.Set();

        await Task.WhenAll(calls);
        await Assert.ThrowsAsync<DriveIoException>(() => failing);
        Assert.False(hasAnyEnded);
        Assert.Equal(batches, syncs.Count);
    }

    [Fact]
    public async Task Refused_batch_fails_its_files_and_does_not_block_the_next()
    {
        SyncBatches syncs = new(_threads);
        using SafeFileHandle file = Create("file");
        _threads.Dispose();
        for (int batch = 0; batch < 2; batch++)
        {
            DriveIoException refusal = await Assert.ThrowsAsync<DriveIoException>(() => syncs.SyncAsync(file, 1));
            Assert.Equal(DriveFault.Offline, refusal.Fault);
        }
    }

    [Fact]
    public async Task Loaded_range_needs_no_second_call()
    {
        using SafeFileHandle handle = Create("file");
        await RandomAccess.WriteAsync(handle, NewContent(4 * Step), 0, _stop);
        PageCache.Forget(handle);
        await using IDriveFile file = await new OsDriveFiles(_folder, _threads).OpenAsync("file", _stop);
        await file.LoadAsync(Step, 3 * Step);

        // A device may complete even the parts of one advice out of order.
        Assert.Equal(Step, await file.ReadAsync(Step, new byte[Step], _stop));
        _threads.Dispose();
        await file.LoadAsync(Step, Step);
        Assert.True(FilePages.AreCached(handle, (4 * Step) - 1, 1));
        Assert.False(FilePages.AreCached(handle, 4 * Step, OsDriveFile.PieceSize));
    }

    [Fact]
    public void Range_is_not_requested_in_the_middle_of_another()
    {
        using SafeFileHandle handle = Create("file");
        RandomAccess.SetLength(handle, 4 * Step);
        Thread loader = new(() => FilePages.Load(handle, 0, 4 * Step, _threads.Requesting));
        bool wasLoadedEarly;
        lock (_threads.Requesting)
        {
            loader.Start();
            SpinWait.SpinUntil(() => loader.ThreadState is ThreadState.WaitSleepJoin or ThreadState.Stopped);
            wasLoadedEarly = !loader.IsAlive;
        }

        loader.Join();
        Assert.False(wasLoadedEarly);
    }

    public void Dispose()
    {
        _threads.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static byte[] NewContent(int length)
    {
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        return content;
    }

    private async Task ExpectContentAsync(byte[] content)
    {
        byte[] stored = await File.ReadAllBytesAsync(Path.Combine(_folder, "file"), _stop);
        Assert.True(content.AsSpan().SequenceEqual(stored));
    }

    private SafeFileHandle Create(string name) =>
        File.OpenHandle(Path.Combine(_folder, name), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite);
}
