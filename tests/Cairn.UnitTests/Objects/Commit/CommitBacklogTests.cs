using Cairn.Drives;
using Cairn.Objects;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

public sealed class CommitBacklogTests
{
    // Regression: the one that was woken sent no commit whose end would have woken the next, which waited for ever.
    [Fact]
    public void Writer_that_fails_passes_its_turn_on() => QuorumFixture.Run(
        3,
        async store =>
        {
            Array.ForEach(store.Drives, drive => drive.Hang("Commit"));
            Assert.True((await store.WriteAsync(QuorumFixture.Key("a"), "first")).IsOk);
            await store.SettleAsync();
            Task<ObjectResult<RegisterValue>> second = store.WriteAsync(QuorumFixture.Key("b"), "second").AsTask();
            Task<ObjectResult<RegisterValue>> third = store.WriteAsync(QuorumFixture.Key("c"), "third").AsTask();
            await store.SettleAsync();
            Assert.False(second.IsCompleted || third.IsCompleted);
            int accepts = 0;
            foreach (FaultyDrive drive in store.Drives)
            {
                drive.Refuse = operation => operation == "Accept" && accepts++ < 3 ? DriveFault.Full : DriveFault.None;
                drive.Release();
            }

            Assert.True(await store.EndsWithinAsync(third, TimeSpan.FromSeconds(30)));
            Assert.False((await second).IsOk);
            Assert.True((await third).IsOk);
        },
        options: new QuorumOptions { CommitBacklog = 1 });
}
