using Cairn.Objects.Engine.Quorum;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

public sealed class UsageSurveyTests
{
    // Regression: a probe asked for the node's health while it started. The node's first line then left out a drive that was full.
    [Fact]
    public void Caller_that_comes_during_the_first_question_to_a_drive_waits_for_its_answer() => QuorumFixture.Run(4, async store =>
    {
        UsageSurvey survey = new(store.Engine);
        store.Drives[0].Travel = () => store.DelayAsync(TimeSpan.FromMilliseconds(50));
        Task first = survey.RefreshAsync(default).AsTask();
        await survey.RefreshAsync(default);
        Assert.All(store.Engine.Drives, drive => Assert.NotNull(survey.Find(drive)));
        await first;
    });
}
