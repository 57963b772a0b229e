using Cairn.S3.Listings;
using FsCheck;
using FsCheck.Fluent;
using Xunit;

namespace Cairn.UnitTests.Api.Listings;

/// <summary>Method: any name goes through a token unchanged; any other text is refused.</summary>
public sealed class ContinuationTokenTests
{
    [Fact]
    public void Name_goes_through_unchanged() => Prop.ForAll<string>(name =>
    {
        name = string.Concat((name ?? "").EnumerateRunes());
        string token = ContinuationToken.Create(name);
        return ContinuationToken.TryParse(token, out string parsed) is null
            && parsed == name
            && token.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
    }).QuickCheckThrowOnFailure();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_position_inside_a_prefix_stays_one(bool isInsidePrefix)
    {
        Assert.Null(ContinuationToken.TryParse(ContinuationToken.Create("a/b", isInsidePrefix), out string after, out bool parsed));
        Assert.Equal(("a/b", isInsidePrefix), (after, parsed));
    }

    [Fact]
    public void Any_text_is_a_token_or_an_error() => Prop.ForAll<string>(text =>
    {
        ContinuationToken.TryParse(text ?? "", out _);
    }).QuickCheckThrowOnFailure();

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("A2E")]
    [InlineData("Af8")]
    [InlineData("key/name")]
    public void Foreign_text_is_refused(string text) => Assert.NotNull(ContinuationToken.TryParse(text, out _));
}
