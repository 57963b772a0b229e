using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Large files that are written past the page cache, where the file system of the temporary folder can do that.</summary>
public sealed class DirectDriveFileTests : IDisposable
{
    private const int Block = DirectBuffers.BlockSize;
    private readonly string _path = Path.Combine(Directory.CreateTempSubdirectory("cairn-direct-").FullName, "file");
    private readonly CancellationToken _stop = TestContext.Current.CancellationToken;
    private readonly DriveThreads _threads = new("test", count: 1, limit: 8);

    public static TheoryData<int> Lengths =>
    [
        0, 1, Block - 1, Block, Block + 1, DirectBuffers.Size - 1, DirectBuffers.Size, DirectBuffers.Size + 1,
        (2 * DirectBuffers.Size) + (3 * Block) + 17,
    ];

    [Theory]
    [MemberData(nameof(Lengths))]
    public async Task Bytes_written_in_pieces_of_any_length_are_read_back(int length)
    {
        Random random = new(length);
        byte[] content = new byte[length];
        random.NextBytes(content);
        await using DirectDriveFile file = Create(DirectBuffers.Shared.TryRent()!, static () => { });
        for (int written = 0; written < length;)
        {
            int first = random.Next(0, Math.Min(70_000, length - written) + 1);
            int second = Math.Min(8, length - written - first);
            await file.WriteAsync(
                written, [content.AsMemory(written, first), content.AsMemory(written + first, second)], _stop);
            written += first + second;
        }

        await file.SyncAsync(_stop);
        Assert.Equal(content, await File.ReadAllBytesAsync(_path, _stop));
    }

    // Memory that begins at an odd address is refused like a file system that cannot do it refuses everything.
    [Fact]
    public async Task File_is_whole_where_the_file_system_refuses()
    {
        byte[] content = new byte[(3 * Block) + 5];
        new Random(1).NextBytes(content);
        int refusals = 0;
        DirectBuffer odd = new(BufferPool.Rent(DirectBuffers.Size + Block), static () => { })
        {
            Memory = new byte[(2 * Block) + 1].AsMemory(1),
        };
        await using DirectDriveFile file = Create(odd, () => refusals++);
        await file.WriteAsync(0, content, _stop);
        await file.SyncAsync(_stop);
        Assert.Equal(content, await File.ReadAllBytesAsync(_path, _stop));
        Assert.InRange(refusals, 0, 1);
    }

    [Fact]
    public void Only_so_many_buffers_are_lent_at_once()
    {
        MemoryBudget budget = new(new(512 << 20, MemorySource.Machine), hasTables: true, TimeProvider.System);
        DirectBuffers buffers = DirectBuffers.For(budget);
        List<DirectBuffer> lent = [];
        while (buffers.TryRent() is { } buffer)
        {
            lent.Add(buffer);
        }

        Assert.InRange(lent.Count * (long)DirectBuffers.Size, 1 << 20, budget.HeapBytes / 12);
        lent[0].Release(isStillRead: false);
        Assert.True(buffers.TryRent()!.Memory.Equals(lent[0].Memory));
        lent[1].Release(isStillRead: true);
        Assert.DoesNotContain(buffers.TryRent()!.Memory, lent.Select(buffer => buffer.Memory));
        Assert.Null(buffers.TryRent());
    }

    public void Dispose()
    {
        _threads.Dispose();
        Directory.Delete(Path.GetDirectoryName(_path)!, recursive: true);
    }

    private DirectDriveFile Create(DirectBuffer buffer, Action onRefusal)
    {
        SafeFileHandle handle = File.OpenHandle(_path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite);
        OsDriveFile cached = new(handle, _threads, DevicePace.ForReads(), new SyncBatches(_threads));
        return new DirectDriveFile(handle, cached, _threads, buffer, onRefusal);
    }
}
