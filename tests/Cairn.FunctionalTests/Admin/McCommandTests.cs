using Cairn.Cli.Mc;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Runs commands of the image's mc within the test's process.</summary>
public sealed class McCommandTests(S3Server server) : IClassFixture<S3Server>, IDisposable
{
    private const string Secret = "alicesecret1";

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("admin policy create s NAME FILE; admin user add s NAME SECRET; admin policy attach s NAME -u NAME")]
    [InlineData("admin user svcacct add s ROOT --access-key NAME --secret-key SECRET --policy FILE")]
    [InlineData("admin user svcacct add s ROOT --access-key NAME --secret-key SECRET; "
        + "admin user svcacct edit s NAME --policy FILE")]
    [InlineData("admin user add s NAME SECRET; anonymous set-json FILE s/NAME")]
    public async Task A_policy_keeps_the_meaning_that_it_has_in_MinIO(string script)
    {
        string name = await server.NewBucketAsync(), file = Path.Combine(_folder, "policy.json");
        await server.Raw.PutAsync($"/{name}/song", "la");
        await File.WriteAllTextAsync(file, $$"""
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::{{name}}/*"},
            {"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{name}}/song"}]}
            """);
        Dictionary<string, string> words = new()
        {
            ["NAME"] = name,
            ["s/NAME"] = $"s/{name}",
            ["FILE"] = file,
            ["SECRET"] = Secret,
            ["ROOT"] = S3Server.AccessKey,
        };
        await RunAsync("alias", "set", "s", server.Address.ToString(), S3Server.AccessKey, S3Server.SecretKey);

        foreach (string line in script.Split("; "))
        {
            await RunAsync([.. line.Split(' ').Select(word => words.GetValueOrDefault(word, word))]);
        }

        SigV4Signer signer = new(name, Secret, "us-east-1");
        RawRequest version = new("GET", $"/{name}/song") { Query = "versionId=null", Signer = signer };
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(version)).Code);
        Assert.Equal(200, (await server.Raw.SendAsync(new RawRequest("GET", $"/{name}") { Signer = signer })).Status);
    }

    /// <summary>Each letter of the responses is one ping: y for a live server, and n for an error.</summary>
    [Theory]
    [InlineData("--exit", "nny")]
    [InlineData("-x -c 5", "y")]
    [InlineData("-x -c 2", "nn")]
    [InlineData("--count 3", "yny")]
    [InlineData("-e 2", "nynn")]
    public async Task Ping_ends_as_its_flags_say_and_fails_if_the_last_ping_did(string flags, string responses)
    {
        Queue<char>? left = null;
        Uri address = await server.ListenAsync(http =>
        {
            http.Response.StatusCode = left?.Dequeue() == 'n' ? 503 : 200;
            return Task.CompletedTask;
        });
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "config.json"), $$"""{"aliases":{"s":{"url":"{{address}}"} } }""");
        left = new(responses);

        Exception? failure = await Record.ExceptionAsync(() => RunAsync(["ping", "s", "-i", "0", .. flags.Split(' ')]));

        Assert.Empty(left);
        Assert.Equal(responses[^1] == 'n' ? "The server responded with status 503." : null, failure?.Message);
    }

    private async Task RunAsync(params string[] words)
    {
        McArguments arguments = new(["-C", _folder, .. words], _ => null);
        McCommand command = arguments.GetCommand();
        McReport report = new(TextWriter.Null, TextWriter.Null);
        using McSession session = new(arguments, command, report, TestContext.Current.CancellationToken);
        await command.RunAsync(session);
    }
}
