using System.CommandLine;
using Cairn.Cli.Commands;
using Cairn.Cli.Input;
using Cairn.Server.Commands;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class ArgumentProblemsTests
{
    [Theory]
    [InlineData("server /d{1...4} --scrub-second 0", "--scrub-second is not an option; did you mean --scrub-seconds?")]
    [InlineData("server --adress :9000 /d{1...4}", "--adress is not an option; did you mean --address?")]
    [InlineData("server --adress=:9000 /d{1...4}", "--adress is not an option; did you mean --address?")]
    [InlineData("server -address :9000 /d{1...4}", "-address is not an option; did you mean --address?")]
    [InlineData("server --wal /nvme /d{1...4}", "--wal is not an option; did you mean --wal-dir?")]
    [InlineData("server --colour /d{1...4}", "--colour is not an option")]
    [InlineData("server --wal-dir --scrub-second 0 /d1", "--scrub-second is not an option; did you mean --scrub-seconds?")]
    [InlineData("inspect --qiuck /d1", "--qiuck is not an option; did you mean --quick?")]
    [InlineData("certs --out x --day 3 node1", "--day is not an option; did you mean --days?")]
    [InlineData("bench --client 3 --size 4KiB", "--client is not an option; did you mean --clients?")]
    [InlineData("admin layout plan --drian node2", "--drian is not an option; did you mean --drain?")]
    [InlineData("admin status --jsno", "--jsno is not an option; did you mean --json?")]
    public void A_word_with_a_dash_that_is_no_option_is_refused_with_the_nearest_one(string line, string expected) =>
        Assert.Equal(expected, Assert.Single(Find(line)));

    [Theory]
    [InlineData("server --address :9000 /d{1...4}")]
    [InlineData("server ./-d1 ./--scrub-second")]
    [InlineData("bench --secret-key=--looks-like-an-option -c 3")]
    [InlineData("bench --secret-key -begins-with-a-dash")]
    [InlineData("server --adress --help")]
    [InlineData("--version")]
    [InlineData("sync @types s3://packages --exclude @eaDir/*")]
    public void What_is_right_is_left_alone(string line) => Assert.Empty(Find(line));

    [Theory]
    [InlineData("bench 5", "'5'")]
    [InlineData("bench --clients", "--clients")]
    public void Other_problems_are_told_as_the_parser_tells_them(string line, string part) =>
        Assert.Contains(part, Assert.Single(Find(line)), StringComparison.Ordinal);

    private static IReadOnlyList<string> Find(string line)
    {
        string[] arguments = line.Split(' ');
        RootCommand root = CairnCommandLine.BuildRoot(NodeCommands.All, arguments);
        return ArgumentProblems.Find(CairnCommandLine.Parse(root, arguments), arguments);
    }
}
