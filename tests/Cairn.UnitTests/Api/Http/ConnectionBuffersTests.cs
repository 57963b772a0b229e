using System.Buffers;
using System.IO.Pipelines;
using Cairn.Http.Hosting;
using Cairn.Primitives.Memory;
using Cairn.TestSupport.Memory;
using Xunit;

namespace Cairn.UnitTests.Api.Http;

public sealed class ConnectionBuffersTests
{
    [Fact]
    public void Block_holds_a_small_body_with_its_headers()
    {
        using ConnectionBuffers buffers = new();
        using IMemoryOwner<byte> block = buffers.Rent(4096);
        Assert.Equal(ConnectionBuffers.BlockSize, block.Memory.Length);
    }

    [Fact]
    public void Block_has_one_owner_also_when_it_is_given_back_twice()
    {
        using ConnectionBuffers buffers = new();
        IMemoryOwner<byte> first = buffers.Rent();
        first.Dispose();
        Assert.Equal(1, BufferChecks.CountDoubleReturns(first.Dispose));
        using IMemoryOwner<byte> second = buffers.Rent();
        using IMemoryOwner<byte> third = buffers.Rent();
        second.Memory.Span.Fill(2);
        third.Memory.Span.Fill(3);
        Assert.Equal(2, second.Memory.Span[0]);
        Assert.Throws<ObjectDisposedException>(() => first.Memory);
    }

    [Fact]
    public void Block_may_come_back_after_the_pool_is_gone()
    {
        ConnectionBuffers buffers = new();
        IMemoryOwner<byte> block = buffers.Rent();
        buffers.Dispose();
        block.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_chunk_is_sent_from_its_own_buffer_and_released_afterward(bool isConnection)
    {
        using ConnectionBuffers buffers = new();
        Pipe pipe = new(new PipeOptions(isConnection ? buffers : null, pauseWriterThreshold: 0));
        using Chunk chunk = new();
        pipe.Writer.Write("head"u8);
        BlockHandover.Append(pipe.Writer, chunk);
        pipe.Writer.Write("tail"u8);
        await pipe.Writer.CompleteAsync();

        ReadOnlySequence<byte> sent = (await pipe.Reader.ReadAsync(TestContext.Current.CancellationToken)).Buffer;
        Assert.Equal([.. "head"u8, .. chunk.Memory.Span, .. "tail"u8], sent.ToArray());
        Assert.Equal(isConnection, sent.Slice(4).FirstSpan.Overlaps(chunk.Memory.Span));
        Assert.Equal(isConnection ? 0 : 1, chunk.Disposals);
        await pipe.Reader.CompleteAsync();
        Assert.Equal(1, chunk.Disposals);
        Assert.Null(BlockHandover.TryTake(chunk.Memory.Length));
    }

    private sealed class Chunk : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = Enumerable.Range(0, 64 << 10).Select(index => (byte)(index % 251)).ToArray();

        public int Disposals { get; private set; }

        public void Dispose() => Disposals++;
    }
}
