using System.Net;
using Cairn.Security.Identities.Sessions;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

public sealed class FailedSignInsTests
{
    private static readonly IPAddress Here = IPAddress.Parse("192.0.2.1");

    private readonly SetTime _time = new();
    private readonly FailedSignIns _failures;

    public FailedSignInsTests() => _failures = new FailedSignIns(_time);

    [Fact]
    public void Each_failure_after_the_fifth_doubles_the_wait_up_to_a_quarter_of_an_hour()
    {
        for (int index = 0; index < FailedSignIns.MostFailures; index++)
        {
            Assert.Equal(TimeSpan.Zero, Fail("alice", Here));
        }

        List<double> waits = [];
        for (int index = 0; index < 9; index++)
        {
            TimeSpan wait = Fail("alice", Here);
            Assert.False(_failures.Try("alice", Here, () => throw new InvalidOperationException("asked too early"), out _));
            waits.Add(wait.TotalSeconds);
            _time.Now += wait;
            Assert.Equal(TimeSpan.Zero, Fail("alice", Here));
        }

        Assert.Equal([10, 20, 40, 80, 160, 320, 640, 900, 900], waits);
    }

    [Fact]
    public void Failures_from_a_clock_that_was_ahead_keep_nobody_out()
    {
        _time.Now = new DateTimeOffset(2031, 1, 1, 0, 0, 0, TimeSpan.Zero);
        for (int index = 0; index < FailedSignIns.MostFailures; index++)
        {
            Fail("alice", Here);
        }

        _time.Now = _time.Now.AddYears(-1);
        Assert.True(_failures.Try("alice", Here, () => true, out _));
    }

    [Fact]
    public void Nobody_is_kept_out_by_failures_from_elsewhere_or_with_other_names()
    {
        for (int index = 0; index < 20; index++)
        {
            Fail("alice", Here);
        }

        Assert.True(_failures.Try("alice", IPAddress.Parse("192.0.2.2"), () => true, out _));
        Assert.True(_failures.Try("bob", Here, () => true, out _));
        Assert.False(_failures.Try("alice", Here.MapToIPv6(), () => true, out TimeSpan wait));
        Assert.True(wait > TimeSpan.Zero);
    }

    [Fact]
    public void Success_and_time_make_failures_forgotten()
    {
        Enumerable.Range(0, 4).ToList().ForEach(_ => Fail("alice", Here));
        Assert.True(_failures.Try("alice", Here, () => true, out _));
        Enumerable.Range(0, 5).ToList().ForEach(_ => Fail("alice", Here));
        Assert.NotEqual(TimeSpan.Zero, Fail("alice", Here));
        _time.Now += TimeSpan.FromHours(1);
        Enumerable.Range(0, 5).ToList().ForEach(_ => Assert.Equal(TimeSpan.Zero, Fail("alice", Here)));
    }

    [Fact]
    public void Names_without_number_push_out_the_oldest_alone()
    {
        Enumerable.Range(0, 5).ToList().ForEach(_ => Fail("old", Here));
        for (int index = 0; index < 9_998; index++)
        {
            Fail($"name{index}", Here);
        }

        _time.Now += TimeSpan.FromSeconds(1);
        Enumerable.Range(0, 5).ToList().ForEach(_ => Fail("young", Here));
        Assert.NotEqual(TimeSpan.Zero, Fail("old", Here));
        Fail("one too many", Here);
        Assert.Equal(TimeSpan.Zero, Fail("old", Here));
        Assert.NotEqual(TimeSpan.Zero, Fail("young", Here));
    }

    private TimeSpan Fail(string name, IPAddress address)
    {
        Assert.False(_failures.Try(name, address, () => false, out TimeSpan wait));
        return wait;
    }

    private sealed class SetTime : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
