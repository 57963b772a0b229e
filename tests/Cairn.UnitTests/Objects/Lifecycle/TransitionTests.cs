using Cairn.Objects.Lifecycle;
using Xunit;

namespace Cairn.UnitTests.Objects.Lifecycle;

public sealed class TransitionTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly LifecycleSubject Large = new("logs/a", Start.AddHours(10)) { Size = 128 << 10 };

    private static readonly LifecycleRule Rule = new()
    {
        Id = "logs",
        Prefix = "logs/",
        Transitions =
        [
            new("GLACIER") { Days = 90 },
            new("STANDARD_IA") { Days = 30 },
            new("ONEZONE_IA") { Days = 5, IsForNoncurrent = true, KeptNoncurrent = 1 },
        ],
    };

    [Theory]
    [InlineData("STANDARD", 30, null)]
    [InlineData("STANDARD", 31, "STANDARD_IA")]
    [InlineData("STANDARD", 91, "GLACIER")]
    [InlineData("STANDARD_IA", 32, null)]
    [InlineData("DEEP_ARCHIVE", 91, null)]
    [InlineData("REDUCED_REDUNDANCY", 91, null)]
    public void A_version_gets_the_coldest_class_that_is_due(string from, int day, string? expected) =>
        Assert.Equal(expected, Find(new([Rule]), Large with { StorageClass = from }, day));

    [Theory]
    [InlineData(2, 105, null)]
    [InlineData(2, 106, "ONEZONE_IA")]
    [InlineData(1, 106, null)]
    public void A_noncurrent_version_ages_from_its_replacement(int newer, int day, string? expected) => Assert.Equal(
        expected, Find(new([Rule]), Large with { NoncurrentSince = Start.AddDays(100.5), Newer = newer }, day));

    [Fact]
    public void A_small_object_keeps_its_class_unless_the_rules_include_it()
    {
        LifecycleSubject small = Large with { Size = Large.Size - 1 };
        Assert.Null(Find(new([Rule]), small, 91));
        Assert.Equal("STANDARD_IA", Find(new([Rule with { SizeAbove = 0 }]), small, 31));
        Assert.Null(Find(new([Rule]) { ArchivesSmallObjects = true }, small, 31));
        Assert.Equal("GLACIER", Find(new([Rule]) { ArchivesSmallObjects = true }, small, 91));
    }

    [Fact]
    public void Other_keys_delete_markers_and_disabled_rules_have_no_transition()
    {
        Assert.Null(Find(new([Rule]), Large with { Key = "other" }, 91));
        Assert.Null(Find(new([Rule]), Large with { IsDeleteMarker = true }, 91));
        Assert.Null(Find(new([Rule with { IsEnabled = false }]), Large, 91));
    }

    private static string? Find(LifecycleRules rules, LifecycleSubject version, int day) =>
        rules.FindTransition(version, Start.AddDays(day), LifecycleDay.Real);
}
