using System.Diagnostics;
using Cairn.Security.Policies.Patterns;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

[Trait("suite", "soak")]
public sealed class WildcardPatternTimeTests
{
    // A matcher that tries one place after the other needs longer than the age of the universe for the first.
    [Theory]
    [InlineData("a*", 300, "b")]
    [InlineData("*a?", 300, "b")]
    public void Hostile_pattern_takes_no_longer_than_another(string repeated, int count, string end)
    {
        string pattern = "*" + string.Concat(Enumerable.Repeat(repeated, count)) + end + "*";
        WildcardPattern hostile = WildcardPatternTests.Read(pattern);
        string text = new('a', 100_000);
        var watch = Stopwatch.StartNew();
        Assert.False(hostile.IsMatch(text));
        Assert.InRange(watch.Elapsed, TimeSpan.Zero, TimeSpan.FromSeconds(2));
    }
}
