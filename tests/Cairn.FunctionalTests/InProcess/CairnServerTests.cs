using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

public sealed class CairnServerTests : InProcessTest
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-init-").FullName;

    private string InitPath => Path.Combine(_folder, "store.yaml");

    public override async ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        await base.DisposeAsync();
    }

    [Fact]
    public Task Servers_in_parallel_keep_their_own_objects_and_requests() => Task.WhenAll(Enumerable.Range(0, 20).Select(async number =>
    {
        await using CairnServer server = await CairnServer.StartAsync(options => options.Buckets.Add(Bucket), Token);
        using IAmazonS3 client = server.CreateS3Client();
        await PutAsync("key", $"body {number}", client);
        Assert.Equal($"body {number}", await ReadAsync("key", client));
        Assert.Equal(["PutObject", "GetObject"], server.Requests.Select(request => request.Operation));
    }));

    [Fact]
    public async Task A_reset_restores_what_the_init_file_declares_and_discards_everything_else()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "seed"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "seed", "a.txt"), "seeded", Token);
        await StartWithFileAsync("""
            buckets:
              photos: {versioning: enabled, seed: ./seed}
            users:
              app: {policies: [readonly]}
            keys:
              app-key: {user: app, secret: {env: APP_SECRET}}
            """);
        using IAmazonS3 app = Running.CreateS3Client(new BasicAWSCredentials("app-key", "the secret of app"));
        await PutAsync("a.txt", "changed");
        await Sdk.PutBucketAsync("other", Token);
        Running.InjectFault(S3Fault.SlowDown());

        await Running.ResetAsync(Token);

        Assert.Empty(Running.Requests);
        Assert.Equal("seeded", await ReadAsync("a.txt", app));
        Assert.Equal("AccessDenied", await CatchCodeAsync(() => PutAsync("b.txt", client: app)));
        Assert.Equal(Bucket, Assert.Single((await Sdk.ListBucketsAsync(Token)).Buckets).BucketName);
        Assert.Equal(VersionStatus.Enabled, (await Sdk.GetBucketVersioningAsync(Bucket, Token)).VersioningConfig.Status);
    }

    [Fact]
    public async Task A_failed_reset_names_the_mistake_and_changes_nothing()
    {
        await StartWithFileAsync("buckets: {logs: }");
        await PutAsync("kept");
        await File.WriteAllTextAsync(InitPath, "buckets: {logs: {versoning: enabled}}", Token);
        Assert.Contains("versoning", (await Assert.ThrowsAsync<InvalidDataException>(() => Running.ResetAsync(Token))).Message);
        Assert.Equal("text", await ReadAsync("kept"));
    }

    [Fact]
    public async Task Invalid_options_are_all_named()
    {
        ArgumentException failure = await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(options =>
        {
            options.Buckets.Add("Photos");
            options.KmsKeys.Add("a b");
            (options.AccessKey, options.SecretKey, options.Region, options.InitFile) = ("a/b", "", "EU", "");
            (options.Port, options.ConsolePort, options.TimeProvider) = (-1, 70_000, null!);
        }));
        Assert.Equal(
            ["Buckets", "KmsKeys", "AccessKey", "SecretKey", "Region", "Port", "ConsolePort", "InitFile", "TimeProvider"],
            failure.Message.Split('\n').Select(line => line.Split(':')[0]));
    }

    [Fact]
    public async Task A_port_is_refused_while_it_is_in_use_and_is_free_after_a_disposal_or_a_failed_start()
    {
        await StartAsync();
        int port = Running.Endpoint.Port;
        Assert.StartsWith("Port: ", (await Assert.ThrowsAsync<IOException>(() => StartAsync(options => options.Port = port))).Message);
        await Running.DisposeAsync();
        await Running.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => Running.ResetAsync(Token));
        await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync(options => (options.Port, options.InitFile) = (port, InitPath)));
        await StartAsync(options => options.Port = port);
        Assert.Equal(HttpStatusCode.OK, await VisitAsync($"http://127.0.0.1:{port}/health/ready"));
    }

    [Fact]
    public async Task Options_choose_the_credentials_the_region_the_keys_and_the_console()
    {
        await StartAsync(options =>
        {
            (options.AccessKey, options.SecretKey, options.Region) = ("test", "test", "eu-west-1");
            (options.ConsolePort, options.RecordRequests) = (0, false);
            options.KmsKeys.Add("alias/app");
        });
        using IAmazonS3 client = Running.CreateS3Client(new BasicAWSCredentials("test", "test"));
        PutObjectResponse put = await client.PutObjectAsync(
            new() { BucketName = Bucket, Key = "a", ContentBody = "a", ServerSideEncryptionMethod = "aws:kms" }, Token);
        Assert.EndsWith("alias/app", put.ServerSideEncryptionKeyManagementServiceKeyId);
        Assert.Equal("eu-west-1", (await client.GetBucketLocationAsync(Bucket, Token)).Location.Value);
        Assert.Contains("<html", await Browser.GetStringAsync(Running.ConsoleEndpoint, Token));
        Assert.Throws<InvalidOperationException>(() => Running.Requests);
    }

    [Fact]
    public async Task A_request_is_recorded_with_its_outcome()
    {
        await StartAsync();
        await PutAsync("forgotten");
        Running.ClearRequests();
        await CatchCodeAsync(() => ReadAsync("a b"));
        await VisitAsync(Running.Endpoint.ToString());

        Assert.Equal(
            ["GetObject /photos/a%20b?x-id=GetObject 404 NoSuchKey", "ListBuckets / 403 AccessDenied"],
            Running.Requests.Select(one => one.ToString()));
        Assert.Equal(
            [(Bucket, "a b", Running.AccessKey), (null, null, null)], Running.Requests.Select(one => (one.Bucket, one.Key, one.AccessKey)));
        Assert.StartsWith("aws-sdk-dotnet", Running.Requests[0].Headers["user-agent"]);
    }

    [Theory]
    [InlineData("/cairn/admin/v1/capacity", "GetCapacity")]
    [InlineData("/photos/a%20b?tagging", "GetObjectTagging")]
    public async Task A_request_in_the_form_for_a_proxy_reaches_its_operation(string target, string operation)
    {
        await StartAsync();
        using HttpClient client = new(new SocketsHttpHandler { Proxy = new WebProxy(Running.Endpoint) });
        using HttpResponseMessage response = await client.GetAsync(new Uri(Running.Endpoint, target), Token);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        RecordedRequest request = Assert.Single(Running.Requests);
        Assert.Equal(operation, request.Operation);
        Assert.Equal(target, request.PathAndQuery);
    }

    private async Task StartWithFileAsync(string yaml)
    {
        await File.WriteAllTextAsync(InitPath, yaml, Token);
        await StartAsync(options =>
        {
            options.InitFile = InitPath;
            options.InitVariables["APP_SECRET"] = "the secret of app";
        });
    }
}
