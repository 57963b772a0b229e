using Cairn.Primitives.Memory;
using Cairn.TestSupport.Memory;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Primitives.Memory;

public sealed class PooledBufferTests
{
    [Fact]
    public void A_buffer_that_is_disposed_twice_is_returned_once()
    {
        PinnedBufferPool pool = new(length: 16, maxIdle: 4);
        PooledBuffer<byte> buffer = pool.Rent();
        buffer.Dispose();
        Assert.Equal(1, BufferChecks.CountDoubleReturns(buffer.Dispose));
        Assert.NotEqual(pool.Rent().Memory, pool.Rent().Memory, EqualityComparer<Memory<byte>>.Default);
    }

    [Fact]
    public void A_returned_buffer_is_poisoned_and_out_of_reach()
    {
        PooledBuffer<byte> buffer = new PinnedBufferPool(length: 16, maxIdle: 4).Rent();
        Memory<byte> kept = buffer.Memory;
        kept.Span.Clear();
        buffer.Dispose();
        Assert.Equal(-1, kept.Span.IndexOfAnyExcept(BufferChecks.Poison));
        Assert.Throws<ObjectDisposedException>(() => buffer.Memory);
    }

    [Fact]
    public void A_second_return_fails_a_simulation() => Assert.Contains(
        "returned twice",
        Assert.Throws<SimulationFailure>(() => new World(1).Run(() =>
        {
            PooledBuffer<byte> buffer = BufferPool.Rent(1);
            buffer.Dispose();
            buffer.Dispose();
            return Task.CompletedTask;
        })).Message,
        StringComparison.Ordinal);
}
