using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

public sealed class LossJournalTests
{
    [Fact]
    public void Lines_that_different_drives_hold_are_merged_across_pages() => QuorumFixture.Run(
        3,
        async store =>
        {
            LossJournal journal = store.Engine.Losses;
            RegisterKey[] keys = [.. Enumerable.Range(0, 450).Select(number => QuorumFixture.Key($"key{number}"))];
            for (int number = 0; number < keys.Length; number++)
            {
                store.Drives[number % 3].IsOffline = true;
                Assert.True(await journal.TryAddAsync(keys[number], VersionId.Null, isUndecided: number == 10));
                store.Drives[number % 3].IsOffline = false;
            }

            List<MissedWrite> lines =
                await LossJournal.ReadAsync(LossJournal.Unreadable, store.Engine.Drives, null, default).ToListAsync();
            Assert.Equal(keys.Order(), lines.Select(line => line.Key));
            Assert.True(await journal.HasAsync(LossJournal.Undecided, keys[10], VersionId.Null, default));
            Assert.False(await journal.HasAsync(LossJournal.Undecided, keys[1], VersionId.Null, default));
        },
        seeds: 1);
}
