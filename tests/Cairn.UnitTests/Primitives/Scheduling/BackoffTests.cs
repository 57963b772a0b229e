using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Primitives.Scheduling;

public sealed class BackoffTests
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    [Fact]
    public void The_delay_doubles_up_to_the_limit()
    {
        TimeSpan delay = TimeSpan.Zero;
        foreach ((int index, int seconds) in new[] { 1, 2, 4, 8, 10, 10 }.Index())
        {
            delay = Retries.Next(delay);
            Assert.Equal(TimeSpan.FromSeconds(seconds), delay);
            Assert.Equal(delay, Retries.After(index + 1));
        }
    }

    [Theory]
    [InlineData(64)]
    [InlineData(int.MaxValue)]
    public void Many_failures_do_not_overflow_the_delay(int failures) => Assert.Equal(Retries.Max, Retries.After(failures));
}
