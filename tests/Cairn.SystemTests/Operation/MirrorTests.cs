using System.Diagnostics;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary><c>cairn mirror</c> between real nodes.</summary>
[Trait("suite", "system")]
public sealed class MirrorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_folder_is_copied_once_with_its_metadata_and_nothing_is_removed_unasked()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using S3Client client = await ConnectAsync(node, "from", "copy");
        const string Odd = "a b+c %41 \u00fc";
        byte[] large = new byte[(16 << 20) + 1];
        new Random(1).NextBytes(large);
        Dictionary<string, string> headers = new() { ["content-type"] = "text/x-odd", ["x-amz-meta-by"] = "me", ["expires"] = "0" };
        await client.PutObjectAsync("from", "in/large", large, headers, Token);
        await client.PutObjectAsync("from", $"in/{Odd}", new byte[3], [new("x-amz-tagging", "a%20b=c%2Bd")], Token);
        await client.PutObjectAsync("from", "in/", ReadOnlyMemory<byte>.Empty, Token);
        await client.PutObjectAsync("from", "inside", new byte[1], Token);
        await client.PutObjectAsync("copy", "own", new byte[1], Token);
        ForeignProgram cairn = ProgramFor(node);
        string[] mirror = ["mirror", "--endpoint", $"{node.Endpoint}"];
        string target = $"{node.Endpoint}copy";

        await cairn.CallAsync([.. mirror, "from/in", target]);
        Assert.Equal($"{Odd},large,own", await ListAsync(client));
        Assert.Equal("c+d", (await client.ReadTagsAsync("copy", Odd, Token))["a b"]);
        using S3Object copy = await client.GetObjectAsync("copy", "large", range: null, Token);
        Assert.Empty(headers.Except(copy.GetHeaders()));
        byte[] content = new byte[copy.Description.Length];
        await copy.Content.ReadExactlyAsync(content, Token);
        Assert.True(large.AsSpan().SequenceEqual(content));

        Assert.Equal(1, (await cairn.RunAsync([.. mirror, "misspelt", target, "--remove"])).ExitCode);
        Assert.Equal(1, (await cairn.RunAsync([.. mirror, "from/ni", target, "--remove"])).ExitCode);
        Assert.Equal(1, (await cairn.RunAsync([.. mirror, "from/ni", target, "--remove", "--watch"])).ExitCode);
        Assert.Equal(2, (await cairn.RunAsync([.. mirror, "from/in", $"http://localhost:{node.Port}/from", "--remove"])).ExitCode);
        await client.PutObjectAsync("from", $"in/{Odd}", "new"u8.ToArray(), Token);
        ProgramResult again = await cairn.CallAsync([.. mirror, "from/in", target, "--remove"]);
        Assert.Equal([$"copied   {Odd} (3 B)", "removed  own"], again.Lines.Order());

        await cairn.CallAsync([.. mirror, "from/ni", target, "--remove", "--allow-empty-source"]);
        Assert.Empty(await ListAsync(client));
    }

    [Fact]
    public async Task Tags_that_may_not_be_read_can_be_dropped()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        using S3Client client = await ConnectAsync(node, "from", "copy");
        await client.PutObjectAsync("from", "tagged", new byte[1], [new("x-amz-tagging", "a=b")], Token);
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        byte[] policy = """{"Statement":[{"Effect":"Allow","Action":["s3:GetObject","s3:ListBucket"],"Resource":"*"}]}"""u8.ToArray();
        await admin.PutPolicyAsync("narrow", policy, Token);
        await admin.AddUserAsync(new() { Name = "reader", AccessKey = "reader", SecretKey = node.SecretKey, Policies = ["narrow"] }, Token);
        ForeignProgram cairn = new(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = "reader",
            ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey,
            ["TARGET_ACCESS_KEY_ID"] = node.AccessKey,
            ["TARGET_SECRET_ACCESS_KEY"] = node.SecretKey,
        });

        await cairn.CallAsync(
            ["mirror", "--endpoint", $"{node.Endpoint}", "from", $"{node.Endpoint}copy", "--drop", "tags"]);

        Assert.Equal("tagged", await ListAsync(client));
    }

    [Fact]
    [Nodes(2)]
    public async Task Watch_brings_the_changes_that_a_target_missed_while_it_was_away()
    {
        await using ProcessNode source = await ProcessNode.StartNewAsync();
        await using ProcessNode target = await ProcessNode.StartNewAsync();
        using S3Client from = await ConnectAsync(source, "from");
        using S3Client to = await ConnectAsync(target, "copy");
        await from.PutObjectAsync("from", "before", new byte[1], Token);
        using Process watch = ProgramFor(source)
            .Start(["mirror", "from", $"{target.Endpoint}copy", "--watch", "--remove", "--endpoint", $"{source.Endpoint}"]);
        try
        {
            Assert.StartsWith("copied   before", await ReadLineAsync(watch.StandardOutput), StringComparison.Ordinal);
            await target.KillAsync();
            await from.PutObjectAsync("from", "meanwhile", new byte[1], Token);
            await from.DeleteObjectAsync("from", "before", Token);
            Assert.EndsWith("Trying again.", await ReadLineAsync(watch.StandardError), StringComparison.Ordinal);
            await target.StartAsync();
            await Eventually.HoldsAsync(async () => await ListAsync(to) == "meanwhile");
        }
        finally
        {
            watch.Kill();
        }
    }

    private static Task<string?> ReadLineAsync(StreamReader output) => output.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1));

    private static async Task<string> ListAsync(S3Client client) =>
        string.Join(',', (await client.ListObjectsAsync("copy", new S3ListQuery(), Token)).Objects.Select(listed => listed.Key));

    private static async Task<S3Client> ConnectAsync(ProcessNode node, params string[] newBuckets)
    {
        S3Client client = new(TestEndpoint.Of(node).ToOptions());
        await Task.WhenAll(newBuckets.Select(bucket => client.CreateBucketAsync(bucket, Token)));
        return client;
    }

    private static ForeignProgram ProgramFor(ProcessNode node) =>
        new(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = node.AccessKey,
            ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey,
            ["TARGET_ACCESS_KEY_ID"] = node.AccessKey,
            ["TARGET_SECRET_ACCESS_KEY"] = node.SecretKey,
        });
}
