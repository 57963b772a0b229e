using System.Runtime.InteropServices;
using Cairn.Cli.Commands;
using Cairn.Server.Commands;
using Cairn.Server.Lifecycle;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class PlatformTests
{
    [Theory]
    [InlineData(Architecture.X64, null)]
    [InlineData(Architecture.Arm64, null)]
    [InlineData(Architecture.Arm, "Cairn needs an x64 or arm64 processor, but this is Arm")]
    public void An_unsupported_processor_is_named(Architecture processor, string? expected) =>
        Assert.Equal(expected, Platform.FindProblem(processor));

    [Fact]
    public void Only_the_commands_of_the_server_need_Linux()
    {
        IEnumerable<string> names =
            CairnCommandLine.BuildRoot(NodeCommands.All, []).Subcommands.Select(one => one.Name);

        Assert.Equal(
            ["server", "tables", "inspect", "salvage", "drive", "cluster", "operator", "dev"],
            names.Select(Find).OfType<string>());
    }

    [Theory]
    [InlineData("drive check /mnt/drive1", "drive")]
    [InlineData("server --no-such-option", "server")]
    [InlineData("server --help", null)]
    [InlineData("admin drive", null)]
    [InlineData("cp server s3://bucket", null)]
    [InlineData("--version", null)]
    public void The_first_command_decides_and_help_is_always_available(string line, string? expected) =>
        Assert.Equal(expected, Find(line));

    private static string? Find(string line)
    {
        string[] arguments = line.Split(' ');
        return CairnCommandLine.FindLinuxCommand(
            CairnCommandLine.Parse(CairnCommandLine.BuildRoot(NodeCommands.All, arguments), arguments),
            NodeCommands.All);
    }
}
