using System.Text.RegularExpressions;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Transfers;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>What --include and --exclude match. The suite interop compares them with the AWS CLI itself.</summary>
public sealed class PatternTests
{
    private const string Folder = "/srv/[a]/site/";

    [Theory]
    [InlineData("*.[jJ]pg", "a/b.Jpg", true)]
    [InlineData("[!a-c]*", "b", false)]
    [InlineData("[]]", "]", true)]
    [InlineData("[!]]", "]", false)]
    [InlineData("[a-]", "-", true)]
    [InlineData("[z-a]", "m", false)]
    [InlineData("[^a]", "b", false)]
    [InlineData("x[1", "x[1", true)]
    [InlineData("x[[]1]", "x[1]", true)]
    [InlineData(@"*\[1].jpg", "a[1].jpg", true)]
    [InlineData(@"a\", @"a\", true)]
    [InlineData("?", "\U0001f600", true)]
    [InlineData("/srv/[a]/site/private/*", "private/a", true)]
    [InlineData("/srv/[a]/site/private/*", "public/private/a", false)]
    [InlineData("/srv/*/private/*", "private/a", true)]
    [InlineData("*/site/*", "a", false)]
    public void A_pattern_excludes_the_names_that_it_matches(string pattern, string name, bool isExcluded) =>
        Assert.Equal(isExcluded, !new NameFilter([(pattern, false)], Folder).Includes(name));

    [Fact]
    public void Random_patterns_match_like_their_regular_expressions()
    {
        Random random = new(1);
        (string Wildcard, string Expression)[] pieces =
            [("*", ".*"), ("?", "."), ("a", "a"), ("/", "/"), (@"\*", @"\*"), ("[a-b]", "[a-b]"), ("[!a]", "[^a]")];
        for (int round = 0; round < 2000; round++)
        {
            (string Wildcard, string Expression)[] chosen = random.GetItems(pieces, random.Next(6));
            string text = string.Concat(chosen.Select(piece => piece.Wildcard));
            string name = new(random.GetItems<char>("aab/*", random.Next(6)));
            NamePattern pattern = new(text);

            bool expected = Regex.IsMatch(name, $"^{string.Concat(chosen.Select(piece => piece.Expression))}$");

            Assert.True(expected == pattern.Matches(name), $"{text} and {name}");
            Assert.True(!expected || name.Length == 0 || pattern.MayMatchBelow(name[..^1]), $"{text} below {name}");
        }
    }

    [Theory]
    [InlineData("", Folder)]
    [InlineData("private/", Folder)]
    [InlineData("./private/*", Folder)]
    [InlineData("./private/*", "")]
    [InlineData("../site/*", Folder)]
    [InlineData("~/site/*", Folder)]
    [InlineData("s3://bucket/private/*", "")]
    [InlineData("/private/*", Folder)]
    [InlineData("/private/*", "")]
    [InlineData("/srv/[a]/site-old/*", Folder)]
    [InlineData("/srv/[a]/site//private/*", Folder)]
    [InlineData("/srv/[a]/site/", Folder)]
    [InlineData("*//*", Folder)]
    public void A_pattern_that_cannot_match_is_found(string pattern, string folder) =>
        Assert.NotNull(PatternGuard.FindImpossiblePath(pattern, folder));

    [Theory]
    [InlineData("*.tmp", Folder)]
    [InlineData(".*", Folder)]
    [InlineData("~*", Folder)]
    [InlineData("/srv/[a]/site/private/*", Folder)]
    [InlineData("/srv/*.tmp", Folder)]
    [InlineData("*//*", "")]
    public void A_pattern_that_can_match_is_accepted(string pattern, string folder) =>
        Assert.Null(PatternGuard.FindImpossiblePath(pattern, folder));
}
