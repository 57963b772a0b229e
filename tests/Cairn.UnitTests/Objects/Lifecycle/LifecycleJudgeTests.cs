using System.Globalization;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Locks;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Lifecycle;

/// <summary>Which versions of a key go at a midnight. A version is named by its age in days, and "m" is a delete marker.</summary>
public sealed class LifecycleJudgeTests
{
    private static readonly DateTimeOffset Midnight = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly LifecycleRule Rule = new() { Id = "rule" };

    [Theory]
    [InlineData("1 9 10", 0, "10")]
    [InlineData("5 9 10", 0, "10")]
    [InlineData("6 9 10", 0, "10 9")]
    [InlineData("6 9 10 11", 2, "11")]
    public void A_noncurrent_version_counts_from_its_successor_and_the_newest_stay(string versions, int kept, string expected) =>
        Assert.Equal(expected, Judge(Pass(versions), Rule with { NoncurrentDays = 5, KeptNoncurrent = kept }));

    [Theory]
    [InlineData("9m", false, "9")]
    [InlineData("9m", true, "")]
    [InlineData("9m 10", false, "")]
    public void A_delete_marker_goes_only_if_it_hides_nothing(string versions, bool isCut, string expected) =>
        Assert.Equal(expected, Judge(Pass(versions) with { IsCut = isCut }, Rule with { RemovesMarkers = true }));

    [Fact]
    public void A_rule_with_a_filter_takes_only_what_matches()
    {
        LifecycleRule rule = Rule with { NoncurrentDays = 1 };
        PassedObject passed = Pass("7 8m 9");
        Assert.Equal("9", Judge(passed, rule with { Tags = [new("kind", "log")] }, Rule));
        Assert.Equal("", Judge(passed, rule with { Tags = [new("kind", "photo")] }));
        Assert.Equal("9", Judge(passed, rule with { SizeBelow = 1 }));
        Assert.Equal("", Judge(passed, rule with { SizeBelow = 0 }));
    }

    [Theory]
    [InlineData(2, "")]
    [InlineData(8, "9")]
    [InlineData(20, "9")]
    [InlineData(-3, "9")]
    public void A_conflict_is_as_young_as_its_youngest_write_that_is_not_dated_in_the_future(int loserDays, string expected)
    {
        Lineage lineage = new() { Hidden = [new WriteId(1, Ballot.At(Midnight.AddDays(-loserDays)))] };
        RegisterValue winner = Create("9") with
        {
            Slot = VersionId.Null,
            Body = VersionRecordCodec.Encode(new VersionRecord { Fields = RecordFields.None.WithLineage(lineage) }),
        };
        Assert.Equal(expected, Judge(Pass("") with { Versions = [winner] }, Rule with { Days = 5 }));
    }

    [Fact]
    public void A_version_from_after_the_midnight_keeps_the_age_of_its_birth()
    {
        // Its date is that of a clock that was behind.
        RecordFields fields = RecordFields.None.WithDate(RecordFields.CreatedNumber, Midnight.AddYears(-1));
        RegisterValue version = Create("-2") with { Body = VersionRecordCodec.Encode(new VersionRecord { Fields = fields }) };
        Assert.Equal("", Judge(Pass("") with { Versions = [version], Visited = Midnight.AddDays(3) }, Rule with { Days = 5 }));
    }

    [Theory]
    [InlineData(RetentionMode.Compliance, 0, true)]
    [InlineData(RetentionMode.Compliance, -1, false)]
    [InlineData(RetentionMode.Governance, 1, false)]
    public void A_retention_that_keeps_a_version_is_neither_shortened_nor_weakened(RetentionMode mode, int addedDays, bool isAllowed)
    {
        Retention present = new(RetentionMode.Compliance, Midnight.AddDays(5));
        Assert.Equal(isAllowed, present.AllowsChange(new(mode, present.Until.AddDays(addedDays)), Midnight, bypassesGovernance: true));
    }

    private static RegisterValue Create(string name)
    {
        Ballot birth = Ballot.At(Midnight.AddDays(-int.Parse(name.TrimEnd('m'), CultureInfo.InvariantCulture)));
        VersionRecord record = name.EndsWith('m') ? VersionRecord.DeleteMarker : new VersionRecord { Tags = [new("kind", "log")] };
        return new RegisterValue { Slot = new VersionId(birth), Birth = birth, Ballot = birth, Body = VersionRecordCodec.Encode(record) };
    }

    private static PassedObject Pass(string versions) =>
        new(Bucket: null!, "key", [.. versions.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Create)]) { Visited = Midnight };

    private static string Judge(PassedObject passed, params LifecycleRule[] rules) => string.Join(
        ' ',
        LifecycleJudge.Judge(new LifecycleRules(rules), passed, Midnight, LifecycleDay.Real)
            .Select(verdict => (Midnight - verdict.Version.Birth.Time).Days));
}
