using System.Text.Json.Nodes;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Iceberg;
using Cairn.UnitTests.Primitives;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Tables;

public sealed class MetadataTimeTests
{
    [Theory]
    [InlineData(5, false)]
    [InlineData(500_000, true)]
    public void A_commit_follows_a_small_skew_but_not_a_wrong_clock(int minutes, bool isPresent)
    {
        DateTimeOffset now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        MetadataEdit created = new(Guid.Empty.ToString(), "s3://bucket/table", now.AddMinutes(minutes));
        created["schemas"] = JsonNode.Parse("""[{"type":"struct","schema-id":0,"fields":[]}]""");
        created["current-schema-id"] = 0;
        created["partition-specs"] = JsonNode.Parse("""[{"spec-id":0,"fields":[]}]""");
        TableMetadata ahead = new MetadataEdit(created.Finish(null), At(now.AddMinutes(minutes))).Finish("first");

        MetadataEdit edit = new(ahead, At(now));
        edit.Finish("second");
        Assert.Equal(isPresent, edit.NowMs == now.ToUnixTimeMilliseconds());
        Assert.All(edit.GetList("metadata-log"), entry => Assert.True((long)entry!["timestamp-ms"]! < edit.NowMs));
    }

    [Fact]
    public void A_clock_that_is_behind_the_recorded_time_moves_no_history()
    {
        DateTimeOffset now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        MetadataEdit created = new(Guid.Empty.ToString(), "s3://bucket/table", now);
        created["schemas"] = JsonNode.Parse("""[{"type":"struct","schema-id":0,"fields":[]}]""");
        created["current-schema-id"] = 0;
        created["partition-specs"] = JsonNode.Parse("""[{"spec-id":0,"fields":[]}]""");
        NodeClock clock = new(At(now.AddYears(-1)), hasOthers: false, NullLogger.Instance);
        clock.CompareWithRecord(new RecordedTime(now.AddDays(-3)));
        Assert.Equal(now.ToUnixTimeMilliseconds() + 1, new MetadataEdit(created.Finish(null), clock).NowMs);
    }

    // Commits that span two days cannot all have happened in the hour since the last true one.
    [Theory]
    [InlineData(new[] { -1, 24, 72 }, false)]
    [InlineData(new[] { -50, 24, 72 }, true)]
    [InlineData(new[] { -1, 24, 9000 }, true)]
    public void A_commit_moves_the_history_back_unless_that_proves_the_clock_to_be_behind(int[] hours, bool isMoved)
    {
        DateTimeOffset now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        long[] times = Array.ConvertAll(hours, hour => now.AddHours(hour).ToUnixTimeMilliseconds());
        MetadataEdit created = new(Guid.Empty.ToString(), "s3://bucket/table", now.AddHours(hours[^1]));
        created["schemas"] = JsonNode.Parse("""[{"type":"struct","schema-id":0,"fields":[]}]""");
        created["current-schema-id"] = 0;
        created["partition-specs"] = JsonNode.Parse("""[{"spec-id":0,"fields":[]}]""");
        created["snapshot-log"] = new JsonArray([.. times.Select(time => new JsonObject { ["timestamp-ms"] = time, ["snapshot-id"] = 1 })]);

        TableMetadata after = new MetadataEdit(created.Finish(null), At(now)).Finish("first");
        Assert.Equal(isMoved, !after.History.Select(entry => entry.TimeMs).SequenceEqual(times));
    }

    private static HandTime At(DateTimeOffset now)
    {
        HandTime time = new();
        time.Advance(now - DateTimeOffset.UnixEpoch);
        return time;
    }
}
