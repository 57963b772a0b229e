using System.Diagnostics;
using System.Text.RegularExpressions;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Kubernetes.SharedStore;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Buckets and access keys, with a real API server and a real store.</summary>
[Trait("suite", "interop")]
public sealed partial class OperatorTests(SharedStore store) : IClassFixture<SharedStore>
{
    private static readonly byte[] Content = [1, 2, 3];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ControlPlane Plane => store.Plane;

    [Fact]
    public async Task The_secret_configures_the_aws_cli_and_appears_nowhere_else()
    {
        var clock = Stopwatch.StartNew();
        await Plane.ApplyAsync(Key("shop", "photos") + Bucket("shop", "photos", "settings: {versioning: enabled}"));
        using S3Client client = await store.ConnectAsync("shop", "photos");
        await client.PutObjectAsync("photos", "a", Content, Token);
        TestContext.Current.TestOutputHelper!.WriteLine($"From kubectl apply to the first PUT: {clock.ElapsedMilliseconds} ms");

        using ScratchFolder folder = new();
        Dictionary<string, string> secret = await store.ReadSecretAsync("shop", "photos");
        await File.WriteAllTextAsync(folder.Combine("ca.crt"), secret["ca.crt"], Token);
        secret["AWS_EC2_METADATA_DISABLED"] = "true";
        await client.PutObjectAsync("photos", "large", new byte[9 << 20], Token);
        await new ForeignProgram(InstalledPrograms.Current("aws"), folder.Location, secret)
            .CallAsync("--ca-bundle=ca.crt", "s3", "mv", "--recursive", $"s3://{secret["BUCKET_NAME"]}", "s3://photos/moved/");
        Assert.NotNull(await client.DescribeObjectAsync("photos", "moved/large", Token));
        await AssertDeniedAsync(client.DeleteBucketSettingAsync("photos", "tagging", Token));
        await AssertDeniedAsync(client.DeleteBucketAsync("photos", Token));
        await AssertDeniedAsync(client.CreateBucketAsync("more-photos", Token));

        string visible = (await Plane.Kubectl.CallAsync("get", "events,accesskeys,buckets,externalstores", "-A", "-o=json")).Output;
        Assert.Contains("KeyCreated", visible, StringComparison.Ordinal);
        Assert.DoesNotContain(secret["AWS_SECRET_ACCESS_KEY"], visible + Plane.OperatorLog, StringComparison.Ordinal);
        Assert.DoesNotContain(store.Node.SecretKey, visible + Plane.OperatorLog, StringComparison.Ordinal);
        Assert.DoesNotContain(store.Node.ReadLoadedFiles(), file => file.Contains("KubernetesClient", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_namespace_can_neither_adopt_a_bucket_nor_get_a_key_even_after_it_is_retained()
    {
        await Plane.ApplyAsync(Bucket("shop", "orders") + Key("shop", "orders"));
        using S3Client client = await store.ConnectAsync("shop", "orders");
        await client.PutObjectAsync("orders", "a", Content, Token);

        await Plane.ApplyAsync(Bucket("blog", "orders", "adopt: true", "alias") + Key("blog", "orders"));
        await Plane.WaitForAsync("buckets", "blog", "orders", "BucketTaken");
        await Plane.WaitForAsync("accesskeys", "blog", "orders", "NotGranted");
        Assert.Empty(await store.ListKeysAsync("blog", "orders"));

        await store.DeleteAsync("shop", "bucket/orders");
        await AssertDeniedAsync(client.PutObjectAsync("orders", "b", Content, Token));
        await Plane.WaitForAsync("buckets", "blog", "orders", "Forbidden");
        await Plane.WaitForAsync("accesskeys", "shop", "orders", "BucketNotReady");

        await Plane.ApplyAsync(Bucket("shop", "orders"));
        using S3Client again = await store.ConnectAsync("shop", "orders");
        Assert.NotNull(await again.DescribeObjectAsync("orders", "a", Token));
    }

    [Fact]
    public async Task Adoption_is_explicit_and_settings_follow_the_resource()
    {
        await store.Root.CreateBucketAsync("legacy", Token);
        await Plane.ApplyAsync(Bucket("shop", "legacy"));
        await Plane.WaitForAsync("buckets", "shop", "legacy", "BucketExists");

        await Plane.ApplyAsync(Bucket("shop", "legacy", "adopt: true, settings: {anonymous: download, quota: 1GiB}"));
        await Plane.WaitForAsync("buckets", "shop", "legacy", "Provisioned");
        Assert.True(await store.Root.HasBucketSettingAsync("legacy", "policy", Token));
        Assert.Equal(1L << 30, (await store.Admin.GetQuotaAsync("legacy", Token)).Size);

        await Plane.ApplyAsync(Bucket("shop", "legacy"));
        await Plane.WaitForAsync("buckets", "shop", "legacy", "Provisioned");
        Assert.False(await store.Root.HasBucketSettingAsync("legacy", "policy", Token));
    }

    [Fact]
    public async Task Replication_takes_its_secret_only_from_the_own_namespace()
    {
        await Plane.ApplyAsync(Bucket("shop", "copies") + Key("shop", "copies"));
        string id = (await store.ReadSecretAsync("shop", "copies"))["AWS_ACCESS_KEY_ID"];

        await Plane.ApplyAsync(Source("root", "CAIRN_ROOT_PASSWORD"));
        await Plane.WaitForAsync("buckets", "shop", "source", "SecretNotFound");
        await Plane.ApplyAsync(Source("copies", "HOME"));
        Assert.Contains("HOME is empty", await Plane.WaitForAsync("buckets", "shop", "source", "InvalidSpec"), StringComparison.Ordinal);
        await Plane.ApplyAsync(Source("copies", "AWS_SECRET_ACCESS_KEY"));
        await Plane.WaitForAsync("buckets", "shop", "source", "Provisioned");
        await store.Root.PutObjectAsync("source", "a", Content, Token);
        await Eventually.HoldsAsync(async () => await store.Root.DescribeObjectAsync("copies", "a", Token) is not null);

        string Source(string secret, string variable) => Bucket("shop", "source", $"variablesSecret: {secret}, settings: {{"
            + $"replicationTargets: [{{address: '{store.Node.Endpoint}copies', accessKey: {id}, secret: {{env: {variable}}}}}], "
            + "replication: {rules: [{destination: 'arn:aws:s3:::copies', existingObjectReplication: enabled}]}}");
    }

    [Fact]
    public async Task Deletion_removes_keys_and_only_empty_buckets_of_the_owner()
    {
        const string Deletes = "deletionPolicy: DeleteIfEmpty";
        await Plane.ApplyAsync(Bucket("shop", "empty", Deletes) + Bucket("shop", "full", Deletes) + Key("shop", "full"));
        using S3Client client = await store.ConnectAsync("shop", "full");
        await client.PutObjectAsync("full", "a", Content, Token);
        await Plane.WaitForAsync("buckets", "shop", "empty", "Provisioned");
        await Plane.ApplyAsync(Bucket("blog", "empty", Deletes));
        await SetFinalizersAsync("blog", "bucket/empty", "[\"cairn.storage/cleanup\"]");
        await store.DeleteAsync("blog", "bucket/empty");
        Assert.True(await store.Root.HasBucketAsync("empty", Token));

        await store.DeleteAsync("shop", "accesskey/full");
        Assert.Empty(await store.ListKeysAsync("shop", "full"));
        await Plane.Kubectl.CallAsync("-n", "shop", "wait", "--for=delete", "secret/full");
        await store.DeleteAsync("shop", "bucket/empty", "bucket/full");
        Assert.False(await store.Root.HasBucketAsync("empty", Token));
        Assert.NotNull(await store.Root.DescribeObjectAsync("full", "a", Token));
    }

    [Fact]
    public async Task The_examples_of_the_manual_work()
    {
        string manual = await File.ReadAllTextAsync(Path.Combine(RepositoryFolder.Root, "docs/deploy/operator.md"), Token);
        await Plane.ApplyAsync(string.Join("---\n", YamlBlock().Matches(manual).Select(block => block.Groups[1].Value))
            .Replace("https://s3.example.com", store.Node.Endpoint.ToString(), StringComparison.Ordinal)
            .Replace("main-root", "root", StringComparison.Ordinal)
            .Replace("main-ca", "root", StringComparison.Ordinal)
            .Replace("name: main", "name: manual", StringComparison.Ordinal)
            .Replace("name: photos", "name: manual", StringComparison.Ordinal));

        using S3Client client = await store.ConnectAsync("shop", "web");
        Assert.True(await client.HasBucketSettingAsync("shop-photos", "versioning", Token));
    }

    [Theory]
    [InlineData("get secrets -n shop", "yes")]
    [InlineData("get secrets -n default", "no")]
    [InlineData("patch stores -n shop", "no")]
    [InlineData("list secrets -n shop", "no")]
    [InlineData("delete persistentvolumeclaims -n storage", "no")]
    public async Task The_chart_limits_the_operator(string request, string expected)
    {
        string account = $"--as=system:serviceaccount:{ControlPlane.OperatorNamespace}:cairn-operator";
        Assert.Equal([expected], (await Plane.Kubectl.RunAsync(["auth", "can-i", account, .. request.Split(' ')])).Lines);
    }

    [GeneratedRegex("```yaml\n([^`]+)```")]
    private static partial Regex YamlBlock();

    private Task<ProgramResult> SetFinalizersAsync(string space, string name, string json) =>
        Plane.Kubectl.CallAsync("-n", space, "patch", name, "--type=merge", $"--patch={{\"metadata\": {{\"finalizers\": {json}}}}}");
}
