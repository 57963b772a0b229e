using System.Text.RegularExpressions;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>Documents and messages use the words of the field, so that users find them by searching.</summary>
public sealed partial class VocabularyTests
{
    [Fact]
    public void Documents_use_standard_words() => TidyAssert.None(
        from path in Repository.Files(".md")
        from Match word in ReplacedWord().Matches(NotProse().Replace(Repository.Read(path), " "))
        select $"{path} says \"{word.Value}\"");

    [Fact]
    public void Messages_use_standard_words() => TidyAssert.None(
        from file in Repository.ProductSources
        from token in file.Syntax.DescendantTokens()
        where token.Value is string text && text.Trim().Contains(' ', StringComparison.Ordinal)
        from Match word in ReplacedWord().Matches(token.ValueText)
        select $"{file.At(token.SpanStart)} says \"{word.Value}\"");

    [GeneratedRegex(
        @"\b(way back|(?<!load[\s-]+)balancers?|patience|strangers?|temporary keys?|rights|set aside|greetings?|burials?|misfits?|mends?"
            + @"|99 of 100|figures|room|answer(s|ed)?|tells?|told|whoever|he|his|him|anew)\b",
        RegexOptions.IgnoreCase)]
    private static partial Regex ReplacedWord();

    // Code blocks, code in backticks, and the targets of links.
    [GeneratedRegex(@"^```[\s\S]*?^```|^    .*$|`[^`]*`|\]\([^)]*\)", RegexOptions.Multiline)]
    private static partial Regex NotProse();
}
