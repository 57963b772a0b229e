using Cairn.Sql.Files;
using Xunit;

namespace Cairn.UnitTests.Sql;

public sealed class EphemeralStorageTests
{
    [Theory]
    [InlineData(0, 5000, 0, 3500)]
    [InlineData(1000, 5000, 100, 750)]
    [InlineData(0, 1400, 200, -100)]
    [InlineData(0, 1400, 0, 400)]
    [InlineData(0, 400, 0, 400)]
    public void Space_ends_at_the_limit_or_at_the_next_threshold(long limit, long free, long used, long expected)
    {
        EphemeralStorage pod = new(limit << 20);
        Assert.Equal(expected << 20, pod.Narrow((free << 20, 10_000L << 20), used << 20).FreeBytes);
    }
}
