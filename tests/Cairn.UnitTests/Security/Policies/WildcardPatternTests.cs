using System.Text;
using Cairn.Security.Policies.Patterns;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>Method: named cases, random ones against a reference that tries everything, and shapes made to be slow.</summary>
public sealed class WildcardPatternTests
{
    [Theory]
    [InlineData("", "", true)]
    [InlineData("", "a", false)]
    [InlineData("*", "", true)]
    [InlineData("?", "", false)]
    [InlineData("photos/*", "photos/", true)]
    [InlineData("photos/*", "photos", false)]
    [InlineData("photos/*", "photos/2030/cat.jpg", true)]
    [InlineData("*.jpg", "photos/cat.jpg", true)]
    [InlineData("*log*", "carlossalazar-logs", true)]
    [InlineData("ab*ba", "aba", false)]
    [InlineData("a?c", "abc", true)]
    [InlineData("A", "a", false)]
    [InlineData("*/x/?.txt", "a/x/b/x/c.txt", true)]
    [InlineData("?", "\U0001F600", true)]
    [InlineData("??", "\U0001F600", false)]
    public void Asterisk_is_any_text_and_question_mark_one_character(string pattern, string text, bool expected) =>
        Assert.Equal(expected, Read(pattern).IsMatch(text));

    [Fact]
    public void Matcher_agrees_with_a_reference()
    {
        var random = new Random(20301);
        for (int round = 0; round < 5_000; round++)
        {
            string pattern = Write(random, ["a", "b", "*", "*", "?", "\U0001F600"], 8);
            string text = Write(random, ["a", "b", "\U0001F600"], 8);
            Assert.True(
                Matches([.. pattern.EnumerateRunes()], [.. text.EnumerateRunes()]) == Read(pattern).IsMatch(text),
                $"{pattern} against {text}");
        }
    }

    // More than 64 places in the pattern: the bits of one word carry over into the next.
    [Fact]
    public void Long_patterns_agree_with_a_reference()
    {
        var random = new Random(20302);
        for (int round = 0; round < 100; round++)
        {
            string text = Write(random, ["a", "b"], 200);
            char[] pattern = text.ToCharArray();
            for (int change = 0; change < 6 && pattern.Length > 0; change++)
            {
                pattern[random.Next(pattern.Length)] = "*??b"[random.Next(4)];
            }

            Assert.True(
                Matches([.. new string(pattern).EnumerateRunes()], [.. text.EnumerateRunes()])
                    == Read(new string(pattern)).IsMatch(text),
                $"{new string(pattern)} against {text}");
        }
    }

    internal static WildcardPattern Read(string pattern) =>
        new(PolicyText.Parse(pattern, PolicyTextSyntax.Wildcards, out _)!.Parts);

    /// <summary>The definition, by a table of which beginnings match.</summary>
    private static bool Matches(Rune[] pattern, Rune[] text)
    {
        var matches = new bool[pattern.Length + 1, text.Length + 1];
        matches[0, 0] = true;
        for (int p = 1; p <= pattern.Length; p++)
        {
            bool isStar = pattern[p - 1].Value == '*';
            matches[p, 0] = isStar && matches[p - 1, 0];
            for (int t = 1; t <= text.Length; t++)
            {
                matches[p, t] = isStar
                    ? matches[p - 1, t] || matches[p, t - 1]
                    : matches[p - 1, t - 1] && (pattern[p - 1].Value == '?' || pattern[p - 1] == text[t - 1]);
            }
        }

        return matches[pattern.Length, text.Length];
    }

    private static string Write(Random random, string[] alphabet, int maxLength) =>
        string.Concat(Enumerable.Range(0, random.Next(maxLength + 1)).Select(_ => alphabet[random.Next(alphabet.Length)]));
}
