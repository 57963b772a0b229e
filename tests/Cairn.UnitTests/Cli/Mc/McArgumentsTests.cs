using Cairn.Cli;
using Cairn.Cli.Mc;
using Xunit;

namespace Cairn.UnitTests.Cli.Mc;

public sealed class McArgumentsTests
{
    [Theory]
    [InlineData("-C dir --insecure mb -p s/b")]
    [InlineData("mb s/b --ignore-existing --config-dir=dir")]
    [InlineData("mb -config-dir dir --p=true -- s/b")]
    public void Flags_may_stand_anywhere(string line)
    {
        McArguments parsed = new(line.Split(' '), _ => null);

        Assert.Equal("mb", parsed.GetCommand().Name);
        Assert.Equal(["mb", "s/b"], parsed.Words);
        Assert.Equal("dir", parsed.Find("config-dir"));
        Assert.True(parsed.Has("ignore-existing"));
    }

    [Theory]
    [InlineData("mirror hidden s/b", "cairn sync")]
    [InlineData("ilm rule add s/b --expire-days 1", "cairn apply")]
    [InlineData("admin config set s hidden", "cairn admin settings")]
    [InlineData("rm -r --force --incomplete s/b", "cairn rm")]
    [InlineData("rm --version-id 1 s/b/k", "--version-id")]
    [InlineData("rm -r --force s/b --older-than", "needs a value")]
    [InlineData("rm -r --force s/b --older-than=", "needs a value")]
    [InlineData("rm --dry-run=yes s/b/k", "true or false")]
    [InlineData("cp --enc-c=hidden file s/b", "cairn cp")]
    [InlineData("admin user add s alice -hidden", "starts with a dash")]
    [InlineData("anonymous set public", "LEVEL TARGET")]
    public void A_refusal_names_the_remedy_and_no_secret(string line, string remedy)
    {
        string message = Assert.Throws<UsageException>(new McArguments(line.Split(' '), _ => null).GetCommand).Message;

        Assert.Contains(remedy, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }
}
