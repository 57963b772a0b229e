using Cairn.Objects;
using Cairn.Primitives.Jobs;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Jobs;

/// <summary>Method: a job writes a document while drives of a store with four drives are offline.</summary>
public sealed class QuorumWaitTests
{
    [Theory]
    [InlineData(2, "waiting for a write quorum")]
    [InlineData(3, "waiting for a read quorum")]
    public void Any_job_waits_for_the_quorum_and_resumes_at_once(int offline, string text) => StoreFixture.Run(async store =>
    {
        Array.ForEach(store.Drives[..offline], drive => drive.IsOffline = true);
        store.Store.Jobs.Start("test", async stopping =>
        {
            (await store.Store.Documents.UpdateAsync("test", _ => [1], stopping)).OrNone().Demand();
            return null;
        });
        await store.DelayAsync(TimeSpan.FromSeconds(200.5));
        JobStatus waiting = StatusOf(store);
        Assert.Equal((null, text), (waiting.Error, waiting.Progress.Text));

        Array.ForEach(store.Drives, drive => drive.IsOffline = false);
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        JobStatus done = StatusOf(store);
        Assert.Equal((null, null, true), (done.Error, done.Progress.Text, done.Ended is not null));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_bug_or_a_damaged_record_fails_a_job_even_without_a_quorum(bool isBug) => StoreFixture.Run(async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        Array.ForEach(store.Drives, drive => drive.IsOffline = true);
        Exception failure = isBug ? new InvalidOperationException("broken") : new RecordFormatException("broken");
        store.Store.Jobs.Start("test", _ => throw failure);
        await store.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(JobState.Failing, StatusOf(store).State);
    });

    private static JobStatus StatusOf(StoreFixture store) => store.Store.Jobs.GetStatus().Single(job => job.Name == "test");
}
