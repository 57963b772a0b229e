using Cairn.SystemTests.Clients;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.BadInput;

/// <summary>Method: the real program with wrong arguments, and what it says and leaves behind.</summary>
[Trait("suite", "system")]
public sealed class CommandLineTests(SecureNode secure) : IClassFixture<SecureNode>
{
    private const int Usage = 2;
    private const int Unavailable = 3;

    [Theory]
    [InlineData("--scrub-second", "0", "did you mean --scrub-seconds?")]
    [InlineData("--adress", "127.0.0.1:0", "did you mean --address?")]
    public async Task Mistyped_option_is_named_and_nothing_is_written(string option, string value, string expected)
    {
        using var folder = new ScratchFolder();
        ProgramResult result = await RunAsync(folder, "server", "d{1...4}", "--address", "127.0.0.1:0", option, value);
        Assert.Equal(Usage, result.ExitCode);
        Assert.Contains(expected, result.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Location));
    }

    [Fact]
    public async Task Master_key_that_is_none_is_refused_and_nothing_is_written()
    {
        using var folder = new ScratchFolder();
        var environment = new Dictionary<string, string> { ["MINIO_KMS_SECRET_KEY"] = "key:c2VjcmV0" };
        ProgramResult result = await new ForeignProgram(CairnExecutable.FilePath, folder.Location, environment)
            .RunAsync(["server", "d{1...4}", "--address", "127.0.0.1:0"], TimeSpan.FromSeconds(30));
        Assert.Equal(Usage, result.ExitCode);
        Assert.Contains("MINIO_KMS_SECRET_KEY", result.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Location));
    }

    [Theory]
    [InlineData("admin status")]
    [InlineData("admin layout show")]
    [InlineData("bench --duration 1s")]
    public async Task Wrong_scheme_and_private_certificate_are_named_with_what_helps(string command)
    {
        await using ProcessNode plain = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        string[] words = command.Split(' ');
        await RefuseAsync($"https://127.0.0.1:{plain.Port}", $"try --endpoint http://127.0.0.1:{plain.Port}", words);
        await RefuseAsync(
            $"http://127.0.0.1:{secure.Endpoint.Address.Port}",
            $"use --endpoint https://127.0.0.1:{secure.Endpoint.Address.Port}",
            words);
        await RefuseAsync($"https://127.0.0.1:{secure.Endpoint.Address.Port}", "--insecure", words);
        await RefuseAsync($"https://localhost:{secure.Endpoint.Address.Port}", "another name", words);
    }

    [Fact]
    public async Task Private_certificate_is_accepted_in_both_ways_that_the_message_names()
    {
        using var folder = new ScratchFolder();
        var environment = new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = secure.Endpoint.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = secure.Endpoint.SecretKey,
        };
        string endpoint = $"https://127.0.0.1:{secure.Endpoint.Address.Port}";
        var program = new ForeignProgram(CairnExecutable.FilePath, folder.Location, environment);
        await program.CallAsync("admin", "status", "--endpoint", endpoint, "--insecure");
        environment["SSL_CERT_FILE"] = secure.CertificatePath;
        await program.CallAsync("admin", "status", "--endpoint", endpoint);
    }

    private static async Task RefuseAsync(string endpoint, string expected, string[] command)
    {
        using var folder = new ScratchFolder();
        ProgramResult result = await RunAsync(
            folder, [.. command, "--endpoint", endpoint, "--access-key", "someone", "--secret-key", "something"]);
        Assert.Equal(Unavailable, result.ExitCode);
        Assert.Contains(expected, result.Errors, StringComparison.Ordinal);
    }

    private static Task<ProgramResult> RunAsync(ScratchFolder folder, params string[] arguments) =>
        new ForeignProgram(CairnExecutable.FilePath, folder.Location, new Dictionary<string, string>())
            .RunAsync(arguments, TimeSpan.FromSeconds(30));
}
