using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.Admin.Sites;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using Cairn.TestRunner;
using static Cairn.SystemTests.Sites.SiteProcesses;

namespace Cairn.SystemTests.Sites;

/// <summary>Two real stores that replicate with each other.</summary>
[StartFirst]
[Nodes(2)]
[Trait("suite", "system")]
public sealed class TwoSitesTests
{
    private readonly int _northPort = FreePorts.Pick();
    private readonly int _southPort = FreePorts.Pick();

    [Fact]
    public async Task Encrypted_uploads_locks_and_settings_arrive_as_they_are()
    {
        await using ProcessNode north = await StartAsync("north", _northPort);
        await using ProcessNode south = await StartAsync("south", _southPort, _northPort);
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(north)), there = S3Clients.Create(TestEndpoint.Of(south));
        await here.PutBucketAsync(new PutBucketRequest { BucketName = "vault", ObjectLockEnabledForBucket = true });
        await here.PutBucketTaggingAsync("vault", [new Tag { Key = "team", Value = "red" }]);
        byte[] bytes = RandomNumberGenerator.GetBytes((5 << 20) + 7);
        string secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        await UploadAsync(here, "parts", [bytes[..(5 << 20)], bytes[(5 << 20)..]]);
        await UploadAsync(here, "empty end", [bytes, []]);
        await here.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "vault", Key = "own key", InputStream = new MemoryStream(bytes), ObjectLockLegalHoldStatus = "ON",
            ServerSideEncryptionCustomerMethod = "AES256", ServerSideEncryptionCustomerProvidedKey = secret,
        });

        Assert.Equal(4, (await AwaitEqualAsync(north, south)).Count);
        Assert.Equal(
            "red", Assert.Single((await there.GetBucketTaggingAsync(new GetBucketTaggingRequest { BucketName = "vault" })).TagSet).Value);
        foreach (string key in (string[])["parts", "empty end", "own key"])
        {
            GetObjectRequest request = new() { BucketName = "vault", Key = key };
            if (key == "own key")
            {
                (request.ServerSideEncryptionCustomerMethod, request.ServerSideEncryptionCustomerProvidedKey) = ("AES256", secret);
            }

            using GetObjectResponse answer = await there.GetObjectAsync(request);
            Assert.Equal(SHA256.HashData(bytes), await SHA256.HashDataAsync(answer.ResponseStream));
            Assert.Equal(key == "own key", answer.ObjectLockLegalHoldStatus == "ON");
        }

        await CheckSettingsTravelAsync(north, south);

        // The paths of the cluster module need a signature here, and give way to a bucket of their name.
        using HttpClient http = new();
        Uri status = new(north.Endpoint, "/api/cluster/status");
        using HttpResponseMessage refused = await http.GetAsync(status);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        await here.PutBucketAsync("api");
        await here.WriteAsync("api", "cluster/status", "mine");
        Assert.Equal("mine", await here.ReadAsync("api", "cluster/status"));
    }

    [Fact]
    public async Task Site_that_was_away_past_its_limit_keeps_its_work_and_brings_nothing_back()
    {
        await using ProcessNode north = await StartAsync("north", _northPort);
        await using ProcessNode south = await StartAsync("south", _southPort, _northPort);
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(north), retries: 2);
        using AmazonS3Client there = S3Clients.Create(TestEndpoint.Of(south), retries: 2);
        using AdminClient admin = Administer(north);
        await here.PutBucketAsync("work");
        await here.WriteAsync("work", "removed", "old");
        await AwaitEqualAsync(north, south);

        await south.KillAsync();
        await here.DeleteObjectAsync("work", "removed");
        await here.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "work", Key = "both", ContentBody = "of the north", ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
        });
        IReadOnlyList<FollowerReport> followers = await admin.ListFollowersAsync(default);
        await admin.EndFollowingAsync(Assert.Single(followers, follower => follower.Name != "cairn:usage").Name, default);
        await north.KillAsync();
        await south.StartAsync();
        await there.WriteAsync("work", "both", "of the south");
        await there.WriteAsync("work", "meanwhile", "new");
        await north.StartAsync();

        Assert.Equal(["work", "work/both", "work/meanwhile"], (await AwaitEqualAsync(north, south)).Select(line => line.Split(' ')[0]));
        Assert.Equal("of the south", await here.ReadAsync("work", "both"));
        ConflictReport conflict = Assert.Single((await admin.ListConflictsAsync("", "", default)).Conflicts);
        Assert.Equal(("north", "south", true), (conflict.Kept.Site, conflict.Current?.Site, conflict.IsOpen));
        Assert.Contains(conflict.Kept.Id, (await CallAsync(north, "conflicts")).Output, StringComparison.Ordinal);
        await CheckKeptBytesAsync(north, conflict, "of the north");
        await CallAsync(north, "restore", "work/both", conflict.Kept.Id);
        await Eventually.HoldsAsync(async () => await there.ReadAsync("work", "both") == "of the north");
        await CallAsync(north, "drop", "work/both", conflict.Kept.Id);
        Assert.Empty((await admin.ListConflictsAsync("", "", default)).Conflicts);

        await AwaitHealthyAsync(north, sites: 2);
        TestContext.Current.TestOutputHelper?.WriteLine((await CallAsync(north, "status")).Output);
        await CallAsync(south, "leave");
        await AwaitHealthyAsync(north, sites: 1);
        Assert.Equal("new", await there.ReadAsync("work", "meanwhile"));
    }

    [Fact]
    [Nodes(3)]
    public async Task Sites_with_a_secret_shut_out_one_without_it_and_a_request_can_ask_to_wait_for_all()
    {
        await using ProcessNode north = await StartWithSecretAsync("north", _northPort);
        await using ProcessNode south = await StartWithSecretAsync("south", _southPort, _northPort);
        await using ProcessNode stranger = await StartAsync("stranger", FreePorts.Pick(), _northPort);
        using AdminClient outside = Administer(stranger);
        await Eventually.HoldsAsync(async () =>
            (await outside.GetFederationAsync(default)).Problems.Any(problem => problem.Contains("secret", StringComparison.Ordinal)));
        await AwaitHealthyAsync(north, sites: 2);

        using S3Client here = new(TestEndpoint.Of(north).ToOptions()), there = new(TestEndpoint.Of(south).ToOptions());
        await here.CreateBucketAsync("work", default);
        await AwaitEqualAsync(north, south);
        await PutAsync("x-rs3gw-consistency", "sync");
        Assert.NotNull(await there.DescribeObjectAsync("work", "sync", default));
        Assert.Equal("InvalidArgument", (await Assert.ThrowsAsync<S3Exception>(() => PutAsync("x-cairn-replication", "all"))).Code);
        await south.KillAsync();
        await PutAsync("x-cairn-replication", "async");
        Assert.Equal(503, (int)(await Assert.ThrowsAsync<S3Exception>(() => PutAsync("x-cairn-replication", "quorum"))).Status);

        Task PutAsync(string header, string mode) => here.PutObjectAsync("work", mode, new byte[1], [new(header, mode)], default);

        static Task<ProcessNode> StartWithSecretAsync(string name, int port, params int[] seeds) => ProcessNode.StartNewAsync(new()
        {
            DriveCount = 1,
            Environment = new Dictionary<string, string>(EnvironmentOf(name, [port], port, seeds))
            {
                ["CAIRN_SITE_SECRET"] = "what two of three sites know",
            },
        });
    }

    [Fact]
    public async Task Site_is_destroyed_and_joins_anew_while_an_application_goes_on_with_its_key()
    {
        await using ProcessNode north = await StartAsync("north", _northPort);
        await using ProcessNode south = await StartAsync("south", _southPort, _northPort);
        using AdminClient first = Administer(north), second = Administer(south);
        KeyReceipt key = await first.AddUserAsync(new UserRequest { Name = "shop", Policies = ["readwrite"] }, default);
        await Eventually.HoldsAsync(async () => (await second.ListKeysAsync(default)).Any(known => known.AccessKey == key.AccessKey));
        var before = new StoredObjects(north);
        await before.CreateBucketAsync();
        await before.WriteAsync("before", 3);
        await AwaitEqualAsync(north, south);

        await using SteadyLoad load = await SteadyLoad.StartAsync(
            [new TestEndpoint(south.Endpoint, key.AccessKey!, key.SecretKey!)], workers: 2, size: 4_000);
        await north.KillAsync();
        await using ProcessNode anew = await StartAsync("north", _northPort, _southPort);
        await AwaitHealthyAsync(anew, sites: 2);
        await load.StopAsync();
        load.Everything().AssertNoFailure();
        await AwaitEqualAsync(anew, south);
        await AwaitHealthyAsync(south, sites: 2);

        using AmazonS3Client application = S3Clients.Create(new TestEndpoint(anew.Endpoint, key.AccessKey!, key.SecretKey!));
        Assert.NotEmpty((await application.ListBucketsAsync()).Buckets);
        await second.RemoveUserAsync("shop", default);
        using AdminClient third = Administer(anew);
        await Eventually.HoldsAsync(async () => (await third.ListKeysAsync(default)).Length == 0);
        Assert.Equal("InvalidAccessKeyId", (await Assert.ThrowsAsync<AmazonS3Exception>(() => application.ListBucketsAsync())).ErrorCode);
    }

    [Fact]
    [Nodes(4)]
    public async Task Cluster_is_one_site_and_goes_on_without_the_node_that_worked_for_it()
    {
        int[] ports = [.. Enumerable.Range(0, 3).Select(_ => FreePorts.Pick())];
        await using ProcessCluster cluster = ProcessCluster.Prepare(3, 1, number => EnvironmentOf("north", ports, ports[number]));
        await cluster.StartAsync();
        await using ProcessNode south = await StartAsync("south", _southPort, ports[0]);
        ProcessNode[] north = [.. cluster.Nodes.OrderBy(node => node.Endpoint.Authority, StringComparer.Ordinal)];
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(north[2]), retries: 4);
        using AmazonS3Client there = S3Clients.Create(TestEndpoint.Of(south), retries: 4);
        await AwaitHealthyAsync(south, sites: 2);
        await AwaitHealthyAsync(north[2], sites: 2);
        await here.PutBucketAsync("ledger");
        await CallAsync(north[1], "rules", "--bucket", "ledger", "--set", """{"mode": "sync"}""");
        await here.WriteAsync("ledger", "first", "one");
        Assert.Equal("one", await there.ReadAsync("ledger", "first"));

        await there.PutBucketAsync("plain");
        await north[0].KillAsync();
        await there.WriteAsync("plain", "from the south", "two");
        await Eventually.HoldsAsync(async () => await here.ReadAsync("plain", "from the south") == "two");
        await here.DeleteObjectAsync("plain", "from the south");
        await here.WriteAsync("plain", "from the north", "three");
        Assert.Equal(4, (await AwaitEqualAsync(north[1], south)).Count);
        Assert.Equal("three", await there.ReadAsync("plain", "from the north"));
    }

    private static async Task CheckSettingsTravelAsync(ProcessNode from, ProcessNode to)
    {
        const string Statement = """ "Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::vault/open/*" """;
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(from)), there = S3Clients.Create(TestEndpoint.Of(to));
        using AdminClient first = Administer(from), second = Administer(to);
        using HttpClient anybody = new();
        await here.WriteAsync("vault", "open/key", "for all");
        await here.PutBucketPolicyAsync("vault", $$"""{"Version": "2012-10-17", "Statement": [{ {{Statement}}, "Principal": "*"}]}""");
        await Eventually.HoldsAsync(async () => await AskAsync() == HttpStatusCode.OK);
        await here.DeleteBucketTaggingAsync("vault");
        await here.DeleteBucketPolicyAsync("vault");
        await Eventually.HoldsAsync(async () => await AskAsync() == HttpStatusCode.Forbidden
            && await Record.ExceptionAsync(() => there.GetBucketTaggingAsync(new GetBucketTaggingRequest { BucketName = "vault" }))
                is AmazonS3Exception { ErrorCode: "NoSuchTagSet" });

        await first.PutPolicyAsync(
            "open", Encoding.UTF8.GetBytes($$"""{"Version": "2012-10-17", "Statement": [{ {{Statement}} }]}"""), default);
        await first.AddGroupAsync(new GroupRequest { Name = "readers", Policies = ["open"] }, default);
        AccountReceipt account = await first.AddAccountAsync("tenant", default);
        await Eventually.HoldsAsync(async () => await second.ListGroupsAsync(default) is [{ Name: "readers", Policies: ["open"] }]
            && (await second.ListAccountsAsync(default)).Any(known => known.Id == account.Id));

        JsonElement trust =
            JsonElement.Parse("""{"Statement": {"Effect": "Allow", "Principal": "*", "Action": "sts:AssumeRole"}}""");
        await first.PutRoleAsync(new() { Name = "ci", Trust = trust, Policies = ["open"] }, default);
        await Eventually.HoldsAsync(async () => await second.ListRolesAsync(default) is [{ Policies: ["open"] }]);
        await second.RemoveRoleAsync("ci", default);
        await Eventually.HoldsAsync(async () => await first.ListRolesAsync(default) is []);

        async Task<HttpStatusCode> AskAsync()
        {
            using HttpResponseMessage answer = await anybody.GetAsync(new Uri(to.Endpoint, "/vault/open/key"));
            return answer.StatusCode;
        }
    }

    // The right to see the sites is not the right to read objects.
    private static async Task CheckKeptBytesAsync(ProcessNode node, ConflictReport conflict, string expected)
    {
        using AdminClient root = Administer(node);
        using MemoryStream kept = new();
        await root.ReadConflictAsync(conflict.Bucket, conflict.Key, conflict.Kept.Id, kept, default);
        Assert.Equal(expected, Encoding.UTF8.GetString(kept.ToArray()));

        await root.PutPolicyAsync(
            "sites",
            """{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "admin:SiteReplicationInfo"}]}"""u8.ToArray(),
            default);
        KeyReceipt key = await root.AddUserAsync(new UserRequest { Name = "watcher", Policies = ["sites"] }, default);
        using AdminClient watcher = new(
            new S3ClientOptions { Endpoint = node.Endpoint, AccessKey = key.AccessKey!, SecretKey = key.SecretKey! });
        Assert.Single((await watcher.ListConflictsAsync("", "", default)).Conflicts);
        AdminException denied = await Assert.ThrowsAsync<AdminException>(
            () => watcher.ReadConflictAsync(conflict.Bucket, conflict.Key, conflict.Kept.Id, Stream.Null, default));
        Assert.Equal("AccessDenied", denied.Code);
    }

    private static async Task UploadAsync(AmazonS3Client client, string key, byte[][] parts)
    {
        InitiateMultipartUploadResponse upload = await client.InitiateMultipartUploadAsync(new InitiateMultipartUploadRequest
        {
            BucketName = "vault", Key = key, ServerSideEncryptionMethod = key == "parts" ? ServerSideEncryptionMethod.AES256 : null,
        });
        CompleteMultipartUploadRequest complete = new() { BucketName = "vault", Key = key, UploadId = upload.UploadId };
        foreach ((int index, byte[] part) in parts.Index())
        {
            complete.AddPartETags(await client.UploadPartAsync(new UploadPartRequest
            {
                BucketName = "vault", Key = key, UploadId = upload.UploadId, PartNumber = index + 1, InputStream = new MemoryStream(part),
            }));
        }

        await client.CompleteMultipartUploadAsync(complete);
    }
}
