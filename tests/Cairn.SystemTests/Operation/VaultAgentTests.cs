using System.Diagnostics;
using System.Security.Cryptography;
using Amazon.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Runs the commands and the configuration of the manual, with only their directories replaced.</summary>
[Trait("suite", "interop")]
public sealed class VaultAgentTests : IDisposable
{
    private const string RootToken = "test-root";

    private readonly ScratchFolder _scratch = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Pick()}";
    private readonly List<Process> _processes = [];

    [Fact]
    public async Task A_node_follows_the_keys_in_Vault_and_restarts_while_Vault_is_down()
    {
        Process vault = StartVault(
            "server", "-dev", "-dev-no-store-token", "-dev-root-token-id", RootToken, "-dev-listen-address", _address);
        await Eventually.HoldsAsync(async () => (await RunAsync("vault read secret/config")).ExitCode == 0);
        string first = CreateKey("first");
        await File.WriteAllTextAsync(_scratch.Combine("master-keys"), first);
        await File.WriteAllTextAsync(_scratch.Combine("agent.hcl"), ReadPage("```hcl", "```"));
        (await RunAsync("vault auth enable approle" + ReadPage("```sh", "```"))).EnsureSuccess();

        // After a reboot, the node may start before the agent. It must not generate a key of its own.
        string file = ReadPage("`CAIRN_MASTER_KEY_FILE=", "`");
        await using ProcessNode node = await ProcessNode.StartNewAsync(
            new() { Environment = new Dictionary<string, string> { ["CAIRN_MASTER_KEY_FILE"] = file } });
        using AmazonS3Client s3 = S3Clients.Create(new TestEndpoint(node.Endpoint, node.AccessKey, node.SecretKey));
        await s3.PutBucketAsync("photos");
        await Assert.ThrowsAsync<AmazonS3Exception>(() => PutAsync(s3, "first"));
        Assert.False(File.Exists(file));

        Process agent = StartVault("agent", "-config=agent.hcl");
        await Eventually.HoldsAsync(() => node.CountInLog("the default for encrypted objects is first") > 0);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        await PutAsync(s3, "first");

        // A restarted agent needs its credentials again.
        agent.Kill();
        await agent.WaitForExitAsync();
        File.Delete(file);
        StartVault("agent", "-config=agent.hcl");
        await Eventually.HoldsAsync(() => File.Exists(file));

        await File.WriteAllTextAsync(_scratch.Combine("master-keys"), CreateKey("second") + first);
        (await RunAsync("vault kv put secret/cairn keys=@master-keys")).EnsureSuccess();
        await Eventually.HoldsAsync(() => node.CountInLog("the default for encrypted objects is second") > 0);
        await PutAsync(s3, "second");

        vault.Kill();
        await vault.WaitForExitAsync();
        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        foreach (string name in new[] { "first", "second" })
        {
            using var response = await s3.GetObjectAsync("photos", name);
            using StreamReader reader = new(response.ResponseStream);
            Assert.Equal(name, await reader.ReadToEndAsync());
            Assert.EndsWith(name, response.ServerSideEncryptionKeyManagementServiceKeyId, StringComparison.Ordinal);
        }
    }

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _scratch.Dispose();
    }

    private static string CreateKey(string name) =>
        $"{name}:{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}\n";

    private static async Task PutAsync(AmazonS3Client s3, string name) => await s3.PutObjectAsync(
        new() { BucketName = "photos", Key = name, ContentBody = name, ServerSideEncryptionMethod = "aws:kms" });

    private string ReadPage(string from, string to) =>
        File.ReadAllText(Path.Combine(RepositoryFolder.Root, "docs/protect/vault.md")).Split(from)[1].Split(to)[0]
            .Replace("/run/cairn-keys", _scratch.CreateFolder("run"), StringComparison.Ordinal)
            .Replace("/etc/cairn", _scratch.Location, StringComparison.Ordinal);

    /// <summary>The process gets no token, so the agent has only the permissions that the page grants.</summary>
    private Process StartVault(params string[] arguments)
    {
        Dictionary<string, string> environment = new() { ["VAULT_ADDR"] = $"http://{_address}" };
        Process process = new ForeignProgram(InstalledPrograms.Vault, _scratch.Location, environment).Start(arguments);
        _processes.Add(process);
        ITestOutputHelper output = TestContext.Current.TestOutputHelper!;
        process.ErrorDataReceived += (_, line) => output.WriteLine($"{arguments[0]}: {line.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private Task<ProgramResult> RunAsync(string script)
    {
        Dictionary<string, string> environment = new()
        {
            ["PATH"] = Path.GetDirectoryName(InstalledPrograms.Vault)!,
            ["VAULT_ADDR"] = $"http://{_address}",
            ["VAULT_TOKEN"] = RootToken,
        };
        return new ForeignProgram("/bin/bash", _scratch.Location, environment).RunAsync(["-ec", script]);
    }
}
