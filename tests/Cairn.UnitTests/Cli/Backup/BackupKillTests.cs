using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>
/// Random histories in which runs, prunings and restores are killed at their first step, then at their second, and so on until one
/// ends. After each kill, earlier states must be restorable. The seed fixes the history, not the order of parallel steps.
/// </summary>
[Trait("suite", "slow")]
public sealed class BackupKillTests
{
    private static readonly string[] Keys = ["a", "a/", "a/b", "a\0", "../up", "/", "b c", "\uffee", "\U0001F600", "z"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public async Task A_kill_at_any_step_leaves_every_finished_run_restorable(int seed)
    {
        Random random = new(seed);
        BackupBench bench = new(isVersioned: seed % 2 == 0);
        List<(DateTimeOffset Time, string[] Versions)> states = [];
        for (int round = 0; round < 10; round++)
        {
            if (random.Next(4) == 0)
            {
                bench.Bucket.Followers.Clear();
            }

            Change(bench.Bucket, random);
            await KillAtEveryStepAsync(bench, bench.RunAsync, states.TakeLast(1));
            states.Add((bench.Bucket.Now, bench.Bucket.Describe(withVersions: true)));
            Assert.Equal(bench.Bucket.Describe(withVersions: false), await bench.ReadAtAsync(null, withVersions: false));
            if (round % 4 == 3)
            {
                states.RemoveRange(0, states.Count - 3);
                await KillAtEveryStepAsync(bench, () => bench.PruneAsync(states[0].Time), states.Take(1));
            }

            await AssertRestorableAsync(bench, states);
        }

        MemoryBucket target = new(bench.Kill);
        RestoreOptions options = new() { WithVersions = true, WithSettings = true, IsApplied = true };
        await KillAtEveryStepAsync(bench, () => bench.RestoreAsync(options, target), []);
        Assert.Equal(states[^1].Versions, target.Describe(withVersions: true));
        Assert.InRange((await bench.ReadRunAsync()).Layers.Length, 1, 4);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Of_a_run_and_a_pruning_at_once_the_slower_fails_and_harms_nothing(bool isRunSlower)
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("a", "old");
        await bench.RunAsync();
        bench.Bucket.Write("a", "new");

        // Twice, so that the name which the slower one wants is free again.
        bench.Files.BeforeCommit = async () =>
        {
            await (isRunSlower ? Task.CompletedTask : bench.RunAsync());
            await bench.PruneAsync(bench.Bucket.Now);
            await bench.PruneAsync(bench.Bucket.Now);
        };
        await Assert.ThrowsAsync<BackupException>(() => isRunSlower ? bench.RunAsync() : bench.PruneAsync(bench.Bucket.Now));
        await bench.RunAsync();
        Assert.Equal(["a=new"], await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task A_run_goes_on_behind_its_checkpoints()
    {
        BackupBench bench = new(isVersioned: false);
        Array.ForEach(Keys, key => bench.Bucket.Write(key, new string('x', 100)));
        Assert.False(await bench.Kill.TryRunAsync(25, bench.RunAsync));
        await Assert.ThrowsAsync<BackupException>(() => bench.ReadAtAsync(null));

        BackupRun run = await bench.RunAsync();
        Assert.InRange(bench.Progress.VersionCount, 1, Keys.Length - 3);
        Assert.Equal([run.Follower!], bench.Bucket.Followers.Keys);
    }

    private static async Task KillAtEveryStepAsync(
        BackupBench bench, Func<Task> command, IEnumerable<(DateTimeOffset Time, string[] Versions)> states)
    {
        for (int steps = 0; !await bench.Kill.TryRunAsync(steps, command); steps++)
        {
            await AssertRestorableAsync(bench, states);
        }
    }

    private static async Task AssertRestorableAsync(BackupBench bench, IEnumerable<(DateTimeOffset Time, string[] Versions)> states)
    {
        foreach ((DateTimeOffset time, string[] versions) in states)
        {
            Assert.Equal(versions, await bench.ReadAtAsync(time));
        }
    }

    private static void Change(MemoryBucket bucket, Random random)
    {
        for (int count = random.Next(1, 14); count > 0; count--)
        {
            string key = Keys[random.Next(Keys.Length)];
            int act = random.Next(8);
            if (act < 2)
            {
                bucket.Amend(random, isPurged: act == 0);
            }
            else
            {
                bucket.Write(key, act == 2 ? null : random.GetHexString(random.Next(100)));
            }
        }
    }
}
