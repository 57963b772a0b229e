using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.Server.Persistence;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Persistence;

/// <summary>Method: each start gets a table of mounts, and loses its state folder unless that is among them.</summary>
public sealed class ReplacedContainerTests : IDisposable
{
    private readonly string _root = ContainerMounts.Resolve(Directory.CreateTempSubdirectory("cairn-replaced-").FullName);
    private readonly List<(string Name, string Secret)> _keys = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Generated_password_stays_on_the_drive_until_one_is_set()
    {
        RootCredential generated = await RunAsync(password: null, secretsOnDrive: 1);
        Assert.Equal(StateFile.OwnerOnly, File.GetUnixFileMode(Assert.Single(FindSecrets())));
        Assert.Equal(generated, await RunAsync(password: null, secretsOnDrive: 1));
        await RunAsync("configured", secretsOnDrive: 0);
        await RunAsync("configured", secretsOnDrive: 0);
    }

    [Fact]
    public async Task Generated_password_in_a_state_volume_is_not_copied_and_serves_as_the_old_one()
    {
        await RunAsync(password: null, secretsOnDrive: 0, hasStateVolume: true);
        await RunAsync("configured", secretsOnDrive: 0, hasStateVolume: true);
    }

    [Fact]
    public async Task Spare_key_follows_the_password_moves_to_a_state_volume_and_can_be_turned_off()
    {
        await RunAsync("first-password", secretsOnDrive: 1, spare: "on");
        Assert.Matches("^[0-9A-F]{64}\n$", await File.ReadAllTextAsync(Assert.Single(FindSecrets()), Token));
        await RunAsync("second-password", secretsOnDrive: 0, spare: "on", hasStateVolume: true);
        await RunAsync("third-password", secretsOnDrive: 0, hasStateVolume: true);
    }

    // The files that end in .new hold only checksums.
    private static string[] ListSecrets(string folder, string pattern) =>
        [.. Directory.GetFiles(folder, pattern).Where(path => !path.EndsWith(".new", StringComparison.Ordinal))];

    private string[] FindSecrets() => ListSecrets($"{_root}/data/documents", ".cairn-*");

    /// <summary>Runs a node until its secrets are as expected. The keys of the first run must work in each run.</summary>
    private async Task<RootCredential> RunAsync(
        string? password, int secretsOnDrive, string spare = "off", bool hasStateVolume = false)
    {
        string state = Directory.CreateDirectory($"{_root}/state").FullName;
        Dictionary<string, string?> variables = new()
        {
            ["STATE_DIRECTORY"] = state,
            ["CAIRN_ADDRESS"] = "127.0.0.1:0",
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_ROOT_USER"] = password is null ? null : "admin",
            ["CAIRN_ROOT_PASSWORD"] = password,
            ["CAIRN_SPARE_KEY"] = spare,
        };
        var options = ServerOptions.Read([$"{_root}/data"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        model = model! with { Container = new([new Mount(hasStateVolume ? _root : $"{_root}/data", "8:1", "xfs", [])]) };
        await PasswordCopy.RestoreAsync(model, NullLogger.Instance);
        RootCredential root = model.RootCredential ?? CredentialsFile.ReadOrGenerate(model.CredentialsFile).Credential;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        stop.CancelAfter(TimeSpan.FromMinutes(2));
        await using (Node node = await Node.StartAsync(model, root, NullLoggerFactory.Instance, stop.Token))
        {
            await SignInAsync(new() { Endpoint = new(node.Addresses.First()), AccessKey = root.User, SecretKey = root.Password });
            while (FindSecrets().Length != secretsOnDrive
                || ListSecrets(state, ".cairn-spare-*").Length != (spare == "on" && hasStateVolume ? 1 : 0))
            {
                await Task.Delay(20, stop.Token);
            }

            await stop.CancelAsync();
        }

        if (!hasStateVolume)
        {
            Directory.Delete(state, recursive: true);
        }

        return root;
    }

    private async Task SignInAsync(S3ClientOptions root)
    {
        if (_keys.Count == 0)
        {
            using AdminClient admin = new(root);
            KeyReceipt user = await admin.AddUserAsync(new UserRequest { Name = "alice", Policies = ["readwrite"] }, Token);
            AccountReceipt account = await admin.AddAccountAsync("tenant", Token);
            _keys.AddRange([(user.AccessKey!, user.SecretKey!), (account.AccessKey, account.SecretKey)]);
        }

        foreach ((string name, string secret) in _keys)
        {
            using S3Client client = new(root with { AccessKey = name, SecretKey = secret });
            Assert.Empty(await client.ListBucketsAsync(Token));
        }
    }
}
