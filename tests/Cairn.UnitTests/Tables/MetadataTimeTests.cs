using System.Text.Json.Nodes;
using Cairn.Tables.Iceberg;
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
        TableMetadata ahead = new MetadataEdit(created.Finish(null), now.AddMinutes(minutes)).Finish("first");

        MetadataEdit edit = new(ahead, now);
        edit.Finish("second");
        Assert.Equal(isPresent, edit.NowMs == now.ToUnixTimeMilliseconds());
        Assert.All(edit.GetList("metadata-log"), entry => Assert.True((long)entry!["timestamp-ms"]! < edit.NowMs));
    }
}
