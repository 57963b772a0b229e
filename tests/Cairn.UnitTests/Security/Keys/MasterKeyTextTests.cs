using Cairn.Security.Keys;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

public sealed class MasterKeyTextTests
{
    private const string First = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private const string Second = "//////////////////////////////////////////8=";

    [Theory]
    [InlineData("main:" + First)]
    [InlineData("main:" + First + "\n")]
    [InlineData("\r\n# a comment: of:mine\r\n  main : " + First + "\t\r\n\r\n")]
    [InlineData("main:" + First + "\rmain:" + First)]
    public void Keys_are_read_as_people_save_them(string text)
    {
        MasterKey key = Assert.Single(MasterKeyText.Parse(text));
        Assert.Equal("main", key.Description.Name);
        Assert.Equal("b024afd3478a71c9", key.Description.Fingerprint);
        Assert.DoesNotContain(First, key.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_keys_may_share_a_name() => Assert.Equal(
        ["main", "main"], MasterKeyText.Parse($"main:{First}\nmain:{Second}\n").Select(key => key.Description.Name));

    [Fact]
    public void The_first_line_comes_first() => Assert.Equal(
        ["new/2026", "old.key_1"],
        MasterKeyText.Parse($"new/2026:{Second}\nold.key_1:{First}\n").Select(key => key.Description.Name));

    [Theory]
    [InlineData("", "contains no key")]
    [InlineData("\n# main:" + First + "\n", "contains no key")]
    [InlineData(First, "line 1 is malformed")]
    [InlineData(First + ":main", "line 1 is malformed")]
    [InlineData("MINIO_KMS_SECRET_KEY=main:" + First, "line 1 is malformed")]
    [InlineData(":" + First, "line 1 is malformed")]
    [InlineData("main:" + First + "\nother:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdH", "line 2 has a key that is not valid base64")]
    [InlineData("main:c2VjcmV0c2VjcmV0", "line 1 has a key of 12 bytes")]
    [InlineData("main:", "line 1 has a key of 0 bytes")]
    public void A_text_with_a_mistake_is_refused_by_its_line_and_without_its_keys(string text, string expected)
    {
        string problem = Assert.Throws<InvalidDataException>(() => MasterKeyText.Parse(text)).Message;
        Assert.StartsWith(expected, problem.StartsWith("it ", StringComparison.Ordinal) ? problem[3..] : problem, StringComparison.Ordinal);
        Assert.DoesNotContain("AAEC", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("c2Vj", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_has_a_length_that_a_header_can_carry()
    {
        Assert.True(MasterKeyText.IsName(new string('a', 128)));
        Assert.False(MasterKeyText.IsName(new string('a', 129)));
        Assert.False(MasterKeyText.IsName("sch\u00fcssel"));
    }
}
