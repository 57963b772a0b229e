using System.Globalization;
using Cairn.TablesApi.Postgres.Types;
using Xunit;

namespace Cairn.UnitTests.Tables;

public sealed class ZoneHistoryTests
{
    /// <summary>The expected offsets are those of PostgreSQL 16.</summary>
    [Theory]
    [InlineData("Europe/Berlin", "1893-03-31T23:06:31.5Z", 3_208)]
    [InlineData("Europe/Berlin", "1893-03-31T23:06:32Z", 3_600)]
    [InlineData("Europe/Berlin", "2024-07-01T00:00:00Z", 7_200)]
    [InlineData("Europe/Berlin", "2100-07-01T00:00:00Z", 7_200)]
    [InlineData("America/New_York", "0001-01-02T00:00:00Z", -17_762)]
    [InlineData("Asia/Kolkata", "2024-01-01T00:00:00Z", 19_800)]
    public void An_offset_is_exact_to_the_second(string zone, string time, int seconds)
    {
        TimeSpan since = DateTimeOffset.Parse(time, CultureInfo.InvariantCulture) - DateTimeOffset.UnixEpoch;
        Assert.Equal(seconds, ZoneHistory.Find(zone)!.GetOffset(since.Ticks / TimeSpan.TicksPerMicrosecond));
    }
}
