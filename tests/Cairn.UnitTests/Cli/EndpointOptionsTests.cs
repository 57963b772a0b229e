using System.CommandLine;
using Cairn.Cli;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class EndpointOptionsTests
{
    [Theory]
    [InlineData("", "token")]
    [InlineData("--access-key other", null)]
    public void The_session_token_goes_only_with_the_access_key_that_it_belongs_to(string arguments, string? token)
    {
        EndpointOptions options = new("A node.");
        Command command = new("test");
        options.Options.ToList().ForEach(command.Add);
        Dictionary<string, string> environment = new() { ["AWS_ACCESS_KEY_ID"] = "temporary", ["AWS_SESSION_TOKEN"] = "token" };
        Assert.Equal(token, options.Read(command.Parse(arguments), environment.GetValueOrDefault, []).SessionToken);
    }
}
