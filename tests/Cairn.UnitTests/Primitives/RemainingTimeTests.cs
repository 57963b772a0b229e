using Cairn.Primitives.Jobs;
using Xunit;

namespace Cairn.UnitTests.Primitives;

public sealed class RemainingTimeTests
{
    private readonly HandTime _time = new();

    [Fact]
    public void Work_before_a_restart_does_not_count_toward_the_rate()
    {
        RemainingTime remaining = new(_time);
        remaining.Begin(900);
        Assert.Null(remaining.Estimate(1000));
        _time.Advance(TimeSpan.FromSeconds(10));
        remaining.Note(910);
        Assert.Equal(TimeSpan.FromSeconds(90), remaining.Estimate(1000));
        Assert.Null(remaining.Estimate(905));
    }

    [Fact]
    public void Estimate_follows_a_new_rate_and_grows_only_when_progress_is_overdue()
    {
        RemainingTime remaining = new(_time);
        int done = 0;
        for (int minute = 0; minute < 125; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            done += minute < 100 ? 5 : 1;
            remaining.Note(done);
        }

        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TimeSpan.FromMinutes(60), remaining.Estimate(done + 60));
        _time.Advance(TimeSpan.FromMinutes(15));
        Assert.Equal(TimeSpan.FromMinutes(120), remaining.Estimate(done + 60));
    }
}
