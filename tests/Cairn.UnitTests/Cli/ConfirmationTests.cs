using System.CommandLine;
using Cairn.Cli.Commands;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Input;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class ConfirmationTests
{
    [Theory]
    [InlineData("y\n", true)]
    [InlineData(" Yes \n", true)]
    [InlineData("\n", false)]
    [InlineData("yesterday\n", false)]
    [InlineData("", false)]
    public void Only_yes_confirms(string typed, bool isConfirmed)
    {
        using StringReader input = new(typed);
        Assert.Equal(isConfirmed, Confirmation.Ask("The user will be deleted.", input, TextWriter.Null));
    }

    [Fact]
    public void Every_listed_step_is_a_command_that_asks()
    {
        RootCommand root = CairnCommandLine.BuildRoot([], ["admin"]);
        Assert.All(IrreversibleStep.All, step =>
        {
            ParseResult parsed = root.Parse($"{step.Command} {step.Flag}");
            Assert.Contains(parsed.CommandResult.Command.Options, option => option.Name == "--yes");
            Assert.True(step.IsTaken(parsed));
            Assert.Equal(step.Flag is null, step.IsTaken(root.Parse(step.Command)));
        });
    }
}
