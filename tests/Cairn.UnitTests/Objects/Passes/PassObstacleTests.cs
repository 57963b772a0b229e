using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Passes;

/// <summary>A node that must not take part any more, as when its clock was set wrong, writes nothing down and leaves its share.</summary>
public sealed class PassObstacleTests
{
    private const int Objects = 20;

    [Fact]
    public void Another_node_does_the_share_of_one_that_must_not_go_on() => StoreFixture.Run(async store =>
    {
        for (int number = 0; number < Objects; number++)
        {
            await store.PutAsync($"key{number}");
        }

        Visitor first = new() { Stops = true };
        Visitor second = new();
        await store.CallAsync(own =>
        {
            own.Jobs.AddPass(first);
            store.OtherStore.Jobs.AddPass(second);
            return ValueTask.FromResult(true);
        });
        await store.CallAsync(own => own.GetPass("test").StartAsync("run", default));
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.NotEqual(0, first.Seen);
        ObjectResult<PassStatus> left = await store.CallAsync(own => own.GetPass("test").ReadStatusAsync(default));
        Assert.Equal((0, null), (left.Value!.Counts.Seen, left.Value.Ended));

        await store.CallAsync(_ =>
        {
            store.OtherStore.GetPass("test").Want();
            return ValueTask.FromResult(true);
        });
        await store.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(Objects, second.Seen);
        ObjectResult<PassStatus> ended = await store.CallAsync(own => own.GetPass("test").ReadStatusAsync(default));
        Assert.NotNull(ended.Value!.Ended);
    });

    private sealed class Visitor : IPassVisitor
    {
        public string Name => "test";

        public bool Stops { get; init; }

        public int Seen { get; private set; }

        public string? Obstacle => Stops && Seen > 0 ? "a clock" : null;

        public ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken) =>
            ValueTask.FromResult<ObjectResult<bool>>(true);

        public ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
        {
            Seen++;
            return ValueTask.FromResult<ObjectResult<int>>(0);
        }

        public ValueTask<ObjectResult<int>> VisitAsync(
            string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
