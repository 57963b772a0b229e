using System.CommandLine;
using Cairn.Cli.Commands;
using Cairn.Server.Commands;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class LazyCommandTests
{
    [Fact]
    public void A_command_line_that_begins_with_a_command_builds_only_that_command() =>
        Assert.All(Build().Except(["completion"]), name => Assert.Equal(name, Assert.Single(Build(name, "--help"))));

    [Fact]
    public void The_version_needs_no_command() => Assert.Empty(Build("--version"));

    [Theory]
    [InlineData("--help")]
    [InlineData("--help server")]
    [InlineData("--version server")]
    [InlineData("sever /drive")]
    [InlineData("@arguments.txt")]
    [InlineData("completion bash --line cairn")]
    public void A_command_line_that_may_refer_to_any_command_builds_all_of_them(string line)
    {
        string[] names = Build(line.Split(' '));

        Assert.Contains("server", names);
        Assert.Equal(Build(), names);
    }

    private static string[] Build(params string[] arguments)
    {
        RootCommand root = CairnCommandLine.BuildRoot(NodeCommands.All, arguments);
        return [.. root.Subcommands.Select(command => command.Name)];
    }
}
