using System.Diagnostics;
using System.Text.Json;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.SignIn;

/// <summary>Method: people sign in to a real provider, and take its tokens to a node with AWS's command line.</summary>
[Trait("suite", "interop")]
public sealed class OidcSignInTests : IAsyncLifetime
{
    private const string Bucket = "team";

    private readonly ScratchFolder _folder = new();
    private OidcProvider _provider = null!;
    private ProcessNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        ForeignProgram.Require(InstalledPrograms.Current("aws"));
        _provider = await OidcProvider.StartNewAsync();
        _node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            DriveCount = 1,
            Environment = new Dictionary<string, string>
            {
                ["CAIRN_IDENTITY_OPENID_CONFIG_URL"] = _provider.Configuration,
                ["MINIO_IDENTITY_OPENID_CLIENT_ID"] = "cairn,shared",
                ["RUSTFS_IDENTITY_OPENID_GROUPS_CLAIM"] = "groups",
            },
        });
        Dictionary<string, string> root = new() { ["CAIRN_ROOT_USER"] = _node.AccessKey, ["CAIRN_ROOT_PASSWORD"] = _node.SecretKey };
        await new ForeignProgram(CairnExecutable.FilePath, _folder.Location, root)
            .CallAsync("admin", "group", "add", "writers", "--policy", "readwrite", "--endpoint", _node.Endpoint.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _provider.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public Task Groups_of_the_provider_decide_who_gets_in() => SignInAndFreezeProviderAsync();

    /// <returns>How long the node took to report that the provider is unreachable.</returns>
    internal async Task<TimeSpan> SignInAndFreezeProviderAsync()
    {
        ProgramResult carol = (await AskAsync(await _provider.SignInAsync("carol", "cairn"))).EnsureSuccess();
        JsonElement keys = JsonElement.Parse(carol.Output).GetProperty("Credentials");
        ForeignProgram aws = Aws(new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = keys.GetProperty("AccessKeyId").GetString()!,
            ["AWS_SECRET_ACCESS_KEY"] = keys.GetProperty("SecretAccessKey").GetString()!,
            ["AWS_SESSION_TOKEN"] = keys.GetProperty("SessionToken").GetString()!,
        });
        await File.WriteAllTextAsync(_folder.Combine("file"), "hi");
        await aws.CallAsync("s3", "mb", $"s3://{Bucket}", "--endpoint-url", _node.Endpoint.ToString());
        await aws.CallAsync("s3", "cp", "file", $"s3://{Bucket}/file", "--endpoint-url", _node.Endpoint.ToString());
        ProgramResult who = await aws.CallAsync("sts", "get-caller-identity", "--endpoint-url", _node.Endpoint.ToString());
        Assert.Contains("federated-user/openid/carol", who.Output, StringComparison.Ordinal);

        // The provider is away: who has signed in goes on, and others hear of it.
        string late = await _provider.SignInAsync("carol", "cairn");
        _provider.Freeze();
        await aws.CallAsync("s3", "cp", $"s3://{Bucket}/file", "copy", "--endpoint-url", _node.Endpoint.ToString());
        (await AskAsync(late)).EnsureSuccess();
        Assert.Equal(0, await _node.StopAsync());
        await _node.StartAsync();
        await aws.CallAsync("s3", "cp", $"s3://{Bucket}/file", "copy", "--endpoint-url", _node.Endpoint.ToString());
        var clock = Stopwatch.StartNew();
        AssertRefused("IDPCommunicationError", await AskAsync(late));
        return clock.Elapsed;
    }

    [Fact]
    public async Task Others_stay_out()
    {
        AssertRefused("AccessDenied", await AskAsync(await _provider.SignInAsync("dave", "cairn")));
        AssertRefused("InvalidIdentityToken", await AskAsync(await _provider.SignInAsync("carol", "other")));

        // The provider signs the tokens of this client with the client's secret (HS256).
        AssertRefused("InvalidIdentityToken", await AskAsync(await _provider.SignInAsync("carol", "shared")));
    }

    private static void AssertRefused(string code, ProgramResult result)
    {
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains($"({code})", result.Errors, StringComparison.Ordinal);
    }

    private Task<ProgramResult> AskAsync(string token) => Aws([]).RunAsync(
    [
        "sts", "assume-role-with-web-identity", "--role-arn", "arn:aws:iam::000000000000:role/any", "--role-session-name", "laptop",
        "--web-identity-token", token, "--endpoint-url", _node.Endpoint.ToString(), "--output", "json",
    ]);

    private ForeignProgram Aws(Dictionary<string, string> environment) =>
        new(InstalledPrograms.Current("aws"), _folder.Location, new Dictionary<string, string>(environment)
        {
            ["AWS_DEFAULT_REGION"] = TestEndpoint.Region,
            // Without keys of its own the program would look for some outside this machine.
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["AWS_MAX_ATTEMPTS"] = "1",
            ["AWS_PAGER"] = "",
        });
}
