using Cairn.Federation.Rules;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Sites;

public sealed class ReplicationRulesTests
{
    [Theory]
    [InlineData("""{"mode": "fast"}""", "$.mode")]
    [InlineData("""{"mode": 7}""", "by name")]
    [InlineData("""{"filtre": {}}""", "$.filtre")]
    [InlineData("""{"filter": {"or": [null]}}""", "contains null")]
    [InlineData("""{"strategy": "custom"}""", "requires an order")]
    [InlineData("""{"strategy": "custom", "order": "colour desc"}""", "x-amz-meta-NAME")]
    [InlineData("""{"bytesPerSecond": 5}""", "at least 65536")]
    [InlineData("""{"windows": [{"from": "08:00"}]}""", "$.windows[0]")]
    [InlineData("""{"compression": true}""", "whole federation")]
    [InlineData("null", "JSON object")]
    public void Wrong_rules_of_a_bucket_are_refused_with_the_cause(string json, string cause) =>
        Assert.Contains(
            cause, Assert.Throws<FormatException>(() => ReplicationRules.Parse(json, isOfBucket: true)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"prefix": "a/", "suffix": ".txt"}""", true, true)]
    [InlineData("""{"prefix": "b/", "minSize": 1}""", false, false)]
    [InlineData("""{"minSize": 11}""", false, true)]
    [InlineData("""{"not": {"tags": {"tier": "gold"}}}""", false, true)]
    [InlineData("""{"or": [{"prefix": "b/"}, {"metadata": {"X-Amz-Meta-Rev": "9"}}]}""", true, true)]
    [InlineData("""{"or": []}""", false, false)]
    public void Filter_judges_an_object_by_all_and_a_delete_marker_by_its_key(string json, bool passes, bool passesMarker)
    {
        ReplicationFilter filter = ReplicationRules.Parse($$"""{"filter": {{json}}}""", isOfBucket: true).Filter!;
        Assert.Equal(passes, filter.Passes("a/b.txt", Write(1, "9")));
        Assert.Equal(passesMarker, filter.Passes("a/b.txt", new SharedWrite(default, VersionRecord.DeleteMarker, default)));
    }

    [Fact]
    public void Custom_order_compares_numbers_as_numbers_and_gives_ties_to_the_last_write()
    {
        List<SharedWrite> writes = [Write(1, "10"), Write(2, "9"), Write(3, "10.0"), Write(4, null)];
        writes.Sort(ConflictOrder.TryParse("x-amz-meta-rev desc, size", _ => 0)!);
        Assert.Equal([3UL, 1UL, 2UL, 4UL], writes.Select(write => write.Id.Birth.Clock));
    }

    [Fact]
    public void Window_goes_over_midnight()
    {
        ReplicationRules rules = ReplicationRules.Parse(
            """{"bytesPerSecond": 70000, "windows": [{"from": "22:00", "to": "06:00", "bytesPerSecond": 0}]}""", isOfBucket: false);
        Assert.Equal([0L, 70_000L, 0L], ((int[])[5, 6, 22]).Select(hour => rules.LimitAt(DateTimeOffset.UnixEpoch.AddHours(hour))));
    }

    private static SharedWrite Write(ulong clock, string? revision) => new(
        new WriteId(1, new Ballot(clock, 0)),
        new VersionRecord { Size = 10, Tags = [new("tier", "gold")], Metadata = revision is null ? [] : [new("x-amz-meta-rev", revision)] },
        default);
}
