using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Master keys of a node over its restarts: made, lost, exchanged and brought back.</summary>
[Trait("suite", "system")]
public sealed class MasterKeyTests
{
    private const string Other = "other:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_node_alone_makes_a_key_once_and_takes_changes_without_a_restart()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        string file = Path.Combine(node.HomeFolder, ".cairn-master-keys");
        string made = await File.ReadAllTextAsync(file);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        await WaitAsync(node, "Created a master key for encrypted objects: " + file);
        string secret = made.Split(':')[^1].Trim();
        Assert.DoesNotContain(secret, node.Log, StringComparison.Ordinal);

        // It goes on with what it has read while the file is wrong, and takes the next one that is right.
        await File.WriteAllTextAsync(file, "half a li");
        await WaitAsync(node, "line 1 is malformed");
        (int code, string status) = await AskAsync(node);
        Assert.Equal(4, code);
        Assert.Contains("line 1 is malformed", status, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, "\uFEFF" + Other.Replace("\n", "\r\n", StringComparison.Ordinal) + made);
        await WaitAsync(node, "the default for encrypted objects is other");
        (code, status) = await AskAsync(node);
        Assert.Equal(0, code);
        Assert.DoesNotContain(secret, status + node.Log, StringComparison.Ordinal);

        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        await WaitAsync(node, "the default for encrypted objects is other", 2);
        Assert.Equal(1, node.CountInLog("Created a master key"));
    }

    [Fact]
    public async Task A_lost_key_is_missed_and_a_replaced_one_can_go()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        string file = Path.Combine(node.HomeFolder, ".cairn-master-keys");
        string made = await File.ReadAllTextAsync(file);
        using AmazonS3Client client = S3Clients.Create(new TestEndpoint(node.Endpoint, node.AccessKey, node.SecretKey));
        await client.PutBucketAsync("bucket");
        await PutAsync(client, "plain", ServerSideEncryptionMethod.None);
        await PutAsync(client, "sealed", ServerSideEncryptionMethod.AES256);

        // Without the file, and with another one, the rest is served, and nothing takes the place of the key.
        Assert.Equal(0, await node.StopAsync());
        File.Delete(file);
        await node.StartAsync();
        Assert.Equal("plain", await ReadAsync(client, "plain"));
        await Assert.ThrowsAsync<AmazonS3Exception>(() => ReadAsync(client, "sealed"));
        await Assert.ThrowsAsync<AmazonS3Exception>(() => PutAsync(client, "new", ServerSideEncryptionMethod.AES256));
        Assert.False(File.Exists(file));
        await WaitAsync(node, "is missing: objects that are encrypted with it cannot be read");
        Assert.Equal(4, (await AskAsync(node)).Code);
        await File.WriteAllTextAsync(file, Other);
        await WaitAsync(node, "the default for encrypted objects is other");
        await Assert.ThrowsAsync<AmazonS3Exception>(() => ReadAsync(client, "sealed"));
        await PutAsync(client, "new", ServerSideEncryptionMethod.AES256);

        await File.WriteAllTextAsync(file, Other + made);
        await WaitAsync(node, "(2 in all)");
        Assert.Equal("sealed", await ReadAsync(client, "sealed"));
        (int code, string output) = await AskAsync(node, "rotate", "--from", "other");
        Assert.NotEqual(0, code);
        Assert.Contains("New objects are still encrypted with the master key other", output, StringComparison.Ordinal);
        (code, output) = await AskAsync(node, "rotate");
        Assert.True(code == 0, output);
        Assert.Contains("No longer needed: cairn-", output, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, Other);
        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        Assert.Equal("sealed", await ReadAsync(client, "sealed"));
        Assert.Equal("new", await ReadAsync(client, "new"));
        Assert.Equal(0, (await AskAsync(node)).Code);
    }

    [Fact]
    public async Task A_key_that_the_default_of_a_bucket_names_is_still_needed_after_a_rotation()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        string file = Path.Combine(node.HomeFolder, ".cairn-master-keys");
        string made = await File.ReadAllTextAsync(file);
        await File.WriteAllTextAsync(file, Other + made);
        await WaitAsync(node, "the default for encrypted objects is other");
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync("bucket");
        ServerSideEncryptionByDefault named = new()
        {
            ServerSideEncryptionAlgorithm = ServerSideEncryptionMethod.AWSKMS, ServerSideEncryptionKeyManagementServiceKeyId = "other",
        };
        await client.PutBucketEncryptionAsync(new PutBucketEncryptionRequest
        {
            BucketName = "bucket",
            ServerSideEncryptionConfiguration = new() { ServerSideEncryptionRules = [new() { ServerSideEncryptionByDefault = named }] },
        });
        await PutAsync(client, "sealed", ServerSideEncryptionMethod.None);
        await File.WriteAllTextAsync(file, made + Other);
        await WaitAsync(node, "(2 in all)", 2);

        (int code, string output) = await AskAsync(node, "rotate");

        Assert.Contains("The default encryption of bucket uses other.", output, StringComparison.Ordinal);
        Assert.DoesNotContain("No longer needed: other", output, StringComparison.Ordinal);
        Assert.NotEqual(0, code);
    }

    private static Task<PutObjectResponse> PutAsync(AmazonS3Client client, string key, ServerSideEncryptionMethod method) =>
        client.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "bucket", Key = key, ContentBody = key, ServerSideEncryptionMethod = method,
        });

    private static async Task<string> ReadAsync(AmazonS3Client client, string key)
    {
        using GetObjectResponse got = await client.GetObjectAsync("bucket", key);
        using var reader = new StreamReader(got.ResponseStream);
        return await reader.ReadToEndAsync();
    }

    private static async Task<(int Code, string Output)> AskAsync(ProcessNode node, string command = "status", params string[] options)
    {
        ProgramResult result = await new ForeignProgram(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
        }).RunAsync(["admin", "encryption", command, .. options, "--endpoint", node.Endpoint.ToString()], Limit);
        return (result.ExitCode, result.Output + result.Errors);
    }

    private static async Task WaitAsync(ProcessNode node, string line, int count = 1)
    {
        var clock = Stopwatch.StartNew();
        while (node.CountInLog(line) < count)
        {
            Assert.True(clock.Elapsed < Limit, $"The log does not say: {line}\n{node.LogTail}");
            await Task.Delay(100);
        }
    }
}
