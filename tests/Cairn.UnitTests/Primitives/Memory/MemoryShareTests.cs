using Cairn.Primitives.Memory;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Primitives.Memory;

public sealed class MemoryShareTests
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_small_reservation_does_not_overtake_a_large_one() => Run(async (world, share) =>
    {
        MemoryLease first = share.TryReserve(60)!;
        Task<MemoryLease?> large = share.TryReserveAsync(100, Wait, default).AsTask();
        Task<MemoryLease?> small = share.TryReserveAsync(1, Wait, default).AsTask();
        Assert.Null(share.TryReserve(1));
        first.Dispose();
        first.Dispose();
        await world.DelayAsync(TimeSpan.FromSeconds(1));
        Assert.Equal((true, false, 100), (large.IsCompleted, small.IsCompleted, share.UsedBytes));
        (await large)!.Dispose();
        Assert.NotNull(await small);
    });

    [Fact]
    public void A_wait_ends_at_its_timeout_and_lets_the_next_one_in() => Run(async (world, share) =>
    {
        using MemoryLease first = share.TryReserve(60)!;
        Task<MemoryLease?> large = share.TryReserveAsync(100, Wait, default).AsTask();
        Task<MemoryLease?> small = share.TryReserveAsync(40, 2 * Wait, default).AsTask();
        Assert.Null(await large);
        Assert.NotNull(await small);
        Assert.Equal((Wait, 1, 0), (world.Now, share.Refused, share.Waiting));
    });

    [Fact]
    public void A_canceled_wait_reserves_nothing() => Run(async (_, share) =>
    {
        using CancellationTokenSource client = new();
        MemoryLease first = share.TryReserve(100)!;
        Task<MemoryLease?> waiting = share.TryReserveAsync(1, Wait, client.Token).AsTask();
        client.Cancel();
        first.Dispose();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Equal((0, 0), (share.UsedBytes, share.Refused));
    });

    [Fact]
    public void Too_many_waiters_are_refused_at_once() => Run(async (world, share) =>
    {
        using MemoryLease first = share.TryReserve(100)!;
        _ = share.TryReserveAsync(1, Wait, default).AsTask();
        _ = share.TryReserveAsync(1, Wait, default).AsTask();
        Assert.Null(await share.TryReserveAsync(1, Wait, default));
        Assert.Equal((TimeSpan.Zero, 2), (world.Now, share.Waiting));
    });

    [Fact]
    public void A_reservation_above_the_capacity_runs_alone() =>
        Run(async (_, share) => Assert.Equal(100, (await share.TryReserveAsync(1_000, Wait, default))!.Bytes));

    [Fact]
    public void A_waiter_of_low_priority_is_overtaken_and_cannot_fill_the_queue() => Run(async (_, share) =>
    {
        MemoryLease first = share.TryReserve(100)!;
        Task<MemoryLease?> low = share.TryReserveAsync(100, Wait, isLowPriority: true, default).AsTask();
        Assert.Null(await share.TryReserveAsync(100, Wait, isLowPriority: true, default));
        Task<MemoryLease?> normal = share.TryReserveAsync(100, Wait, default).AsTask();
        first.Dispose();
        Assert.NotNull(await normal);
        Assert.Null(await low);
    });

    [Fact]
    public void A_refusal_for_lack_of_leases_is_reported_as_such_for_a_while() => Run(async (world, _) =>
    {
        MemoryShare share = new(capacityBytes: 100, maxWaiting: 2, world.Root.Time) { MaxLeases = 1 };
        MemoryLease first = share.TryReserve(1)!;
        Assert.Null(await share.TryReserveAsync(1, Wait, default));
        first.Dispose();
        Assert.NotNull(share.TryReserve(1));
        Assert.Equal((true, false), (share.WasOutOfLeases, share.WasOutOfBytes));
        await world.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.False(share.WasOutOfLeases);
    });

    private static void Run(Func<World, MemoryShare, Task> scenario)
    {
        World world = new(1);
        world.Run(() => scenario(world, new MemoryShare(capacityBytes: 100, maxWaiting: 2, world.Root.Time)));
    }
}
