using Cairn.Objects;
using Cairn.Objects.Engine.Data;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Data;

public sealed class HashGroupsTests
{
    [Fact]
    public void Batches_wait_until_one_is_needed_and_each_group_takes_one_of_every_body() => Run(async (store, log) =>
    {
        using HashGroups.BodyQueue first = store.Engine.Hashes.Open(new LoggedBody("a", log));
        using HashGroups.BodyQueue second = store.Engine.Hashes.Open(new LoggedBody("b", log));
        Task[] hashed = [first.Add(new byte[1]), first.Add(new byte[2]), second.Add(new byte[3])];
        await store.SettleAsync();
        Assert.Empty(log);

        second.Hurry();
        await store.SettleAsync();
        Assert.Equal(["a begins 1", "b begins 3"], log[..2]);
        Assert.Equal([true, false, true], hashed.Select(task => task.IsCompletedSuccessfully));

        first.Hurry();
        await hashed[1];
        Assert.Equal(["a begins 2", "a ends"], log[4..]);
    });

    [Fact]
    public void A_body_that_is_alone_does_not_wait() => Run(async (store, log) =>
    {
        store.Engine.Hashes.Open(new LoggedBody("earlier", log)).Dispose();
        using HashGroups.BodyQueue only = store.Engine.Hashes.Open(new LoggedBody("a", log));
        Assert.True(await store.EndsWithinAsync(only.Add(new byte[1]), TimeSpan.FromSeconds(1)));
    });

    [Fact]
    public void A_body_that_fails_does_not_fail_the_others_of_its_group() => Run(async (store, log) =>
    {
        using HashGroups.BodyQueue failing = store.Engine.Hashes.Open(new LoggedBody("a", log));
        using HashGroups.BodyQueue other = store.Engine.Hashes.Open(new LoggedBody("b", log));
        Task failed = failing.Add(default);
        Task hashed = other.Add(new byte[1]);
        failing.Hurry();
        await hashed;
        await Assert.ThrowsAsync<IOException>(() => failed);
    });

    private static void Run(Func<QuorumFixture, List<string>, Task> scenario) =>
        QuorumFixture.Run(1, store => scenario(store, []));

    /// <summary>Records its hashing, and fails on an empty batch.</summary>
    private sealed class LoggedBody(string name, List<string> log) : IObjectBody
    {
        public long? Length => null;

        public async ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
        {
            log.Add($"{name} begins {bytes.Length}");
            await Task.Yield();
            log.Add(bytes.IsEmpty ? throw new IOException("The batch is empty.") : $"{name} ends");
        }

        public ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
