using System.Text.RegularExpressions;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.UnitTests.Api.Cors;

/// <summary>Method: random short patterns and texts, compared with a regular expression that means the same.</summary>
public sealed class CorsRuleTests
{
    [Fact]
    public void Wildcard_stands_for_any_text_and_nothing_else_does()
    {
        var random = new Random(7);
        int fitting = 0;
        for (int round = 0; round < 20_000; round++)
        {
            string pattern = Word(random, "ab.*");
            string text = Word(random, "ab.");
            if (pattern.AsSpan().Count('*') > 1)
            {
                continue;
            }

            bool expected = Regex.IsMatch(text, "^" + Regex.Escape(pattern).Replace(@"\*", ".*", StringComparison.Ordinal) + "$");
            CorsRule rule = new([pattern], ["GET"], [pattern], null, null);
            Assert.True(expected == rule.Allows(text, out bool isAny), $"{pattern} {text}");
            Assert.Equal(expected, rule.AllowsHeader(text.ToUpperInvariant()));
            Assert.Equal(pattern == "*", isAny);
            fitting += expected ? 1 : 0;
        }

        Assert.InRange(fitting, 500, 15_000);
    }

    private static string Word(Random random, string letters) =>
        string.Concat(Enumerable.Range(0, random.Next(1, 5)).Select(_ => letters[random.Next(letters.Length)]));
}
