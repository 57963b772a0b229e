using System.Net;
using System.Text;
using System.Text.Json;
using Cairn.Admin.Calls;
using Cairn.Admin.Routing;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>
/// Method: the typed client against a real endpoint for what works; raw requests for everything that must be refused,
/// of which each must answer in JSON with a code.
/// </summary>
public sealed class AdminApiTests(S3Server server)
{
    private const string Path = AdminPaths.Root + AdminPaths.Cluster;

    [Fact]
    public async Task Root_sees_the_nodes_and_their_drives()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        ClusterStatus status = await client.GetClusterAsync(TestContext.Current.CancellationToken);
        NodeStatus node = Assert.Single(status.Nodes);
        Assert.Equal(server.NodeName, status.AnsweredBy);
        Assert.Equal((server.NodeName, "active", ProgramVersion.Text), (node.Name, node.State, node.Version));
        Assert.Equal(4, node.Drives.Count);
        Assert.All(node.Drives, drive => Assert.Equal("online", drive.State));
        Assert.All(node.Drives, drive => Assert.True(Directory.Exists(drive.Path)));
        Assert.All(node.Drives, drive => Assert.True(drive is { UsedBytes: > 0, FreeBytes: > 0, IsFull: false, Problem: null }));
        Assert.True(status is { CanWrite: true, Reasons.Count: 0 });

        // The first use of a feature raises the epoch, and other tests share this store.
        Assert.True(status.Layout is { Epoch: >= 1, Width: 4, StandardParity: 2, ReducedParity: 1 });
    }

    [Fact]
    public async Task Whole_store_is_well_and_tells_its_room()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        VerdictReport verdict = await client.GetHealedVerdictAsync();
        Assert.True(verdict is { Code: "well", SpareShards: 2, ParityShards: 2, Partitions: 1_024, Missing.Count: 0, Since: null });
        Assert.True(verdict is { PartitionsAtRisk: 0, PartitionsWithoutReads: 0, PartitionsWithoutWrites: 0 });

        // Drives in memory have no disk, and temporary directories share one.
        bool isInMemory = Environment.GetEnvironmentVariable("CAIRN_TEST_DRIVES") == "memory";
        Assert.Equal(new FailureMargin(isInMemory ? 2 : 0, 0, 0), verdict.Safety!.Reads);
        Assert.Equal(new FailureMargin(isInMemory ? 1 : 0, 0, 0), verdict.Safety.Writes);
        Assert.True(verdict.Safety.Accepts is { Standard: true, ReducedRedundancy: true, Deletes: true });
        CapacityReport capacity = await client.GetCapacityAsync(TestContext.Current.CancellationToken);
        Assert.InRange(capacity.RawUsed, 1, capacity.Raw);
        Assert.Equal((capacity.Raw / 2, capacity.RawUsed / 2), (capacity.Usable, capacity.Used));
        Assert.Empty(capacity.Missing);
    }

    [Fact]
    public async Task Description_for_programs_has_every_operation_with_its_documents()
    {
        RawResponse answer = await server.Raw.GetAsync(AdminPaths.Root + AdminPaths.OpenApi);
        Assert.Equal((200, "application/json"), (answer.Status, answer.Header("Content-Type")));
        using JsonDocument document = JsonDocument.Parse(answer.Body);
        JsonElement paths = document.RootElement.GetProperty("paths");
        foreach (AdminOperation row in AdminTable.Rows)
        {
            JsonProperty operation = paths.GetProperty("/" + row.Template).EnumerateObject()
                .Single(method => method.Name.Equals(row.Method, StringComparison.OrdinalIgnoreCase));
            Assert.Equal(row.Name, operation.Value.GetProperty("operationId").GetString());
        }

        JsonElement properties = paths.GetProperty("/users").GetProperty("post").GetProperty("requestBody").GetProperty("content")
            .GetProperty("application/json").GetProperty("schema").GetProperty("properties");
        Assert.True(properties.TryGetProperty("policies", out _));
    }

    [Fact]
    public async Task Root_sees_the_master_keys_and_whether_they_are_needed()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        IMasterKeys keys = server.Store.MasterKeys!;
        string needed = S3Server.MasterKeyNames[1];
        Assert.Equal(ObjectError.None, await keys.PrepareAsync(needed, TestContext.Current.CancellationToken));
        EncryptionStatus status = await client.GetEncryptionAsync(TestContext.Current.CancellationToken);
        EncryptionNode node = Assert.Single(status.Nodes);
        Assert.Equal(
            (server.NodeName, S3Server.MasterKeyNames[0], server.MasterKeyFile, null),
            (node.Name, node.Current, node.Source, node.Problem));
        Assert.Equal(S3Server.MasterKeyNames, status.Keys.Select(key => key.Name));
        Assert.Equal(keys.GetReport().Keys.Select(key => key.Fingerprint), status.Keys.Select(key => key.Fingerprint));
        Assert.True(status.Keys[1] is { UsedSince: not null, UnusedSince: null, MissingOn: [] });
        Assert.Equal([server.NodeName], status.Keys[1].Nodes);
    }

    // Other tests' objects have the other keys: they are not replaced here.
    [Fact]
    public async Task Root_has_master_keys_replaced_and_sees_how_far_that_is()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        (string current, string key) = (S3Server.MasterKeyNames[0], S3Server.MasterKeyNames[2]);
        Assert.Equal(ObjectError.None, await server.Store.MasterKeys!.PrepareAsync(key, TestContext.Current.CancellationToken));
        foreach (string wrong in new[] { "unheard-of", current })
        {
            AdminException refused = await Assert.ThrowsAsync<AdminException>(
                () => client.RotateMasterKeysAsync(wrong, TestContext.Current.CancellationToken));
            Assert.Equal((HttpStatusCode.BadRequest, "InvalidRequest"), (refused.Status, refused.Code));
        }

        RotationStatus started = await client.RotateMasterKeysAsync(key, TestContext.Current.CancellationToken);
        Assert.Equal((current, key), (started.Target, started.From));
        RotationStatus? seen = (await client.GetEncryptionAsync(TestContext.Current.CancellationToken)).Rotation;
        Assert.Equal((current, started.Started, 0), (seen!.Target, seen.Started, seen.Changed));
    }

    [Fact]
    public async Task CVE_2020_11012_wrong_secret_is_refused_with_a_code()
    {
        using AdminClient client = new(Options("another secret"));
        AdminException refused = await Assert.ThrowsAsync<AdminException>(
            () => client.GetClusterAsync(TestContext.Current.CancellationToken));
        Assert.Equal((HttpStatusCode.Forbidden, "SignatureDoesNotMatch"), (refused.Status, refused.Code));
        Assert.NotEmpty(refused.RequestId);
    }

    [Theory]
    [InlineData("GET", Path)]
    [InlineData("POST", Path)]
    [InlineData("GET", AdminPaths.Root + "unheard-of")]
    [InlineData("GET", AdminPaths.Root)]
    [InlineData("DELETE", AdminPaths.Root + "cluster/../cluster")]
    public async Task Stranger_is_told_nothing(string method, string path)
    {
        RawResponse got = await server.Raw.SendAsync(new RawRequest(method, path) { IsSigned = false });
        Assert.Equal((403, "AccessDenied"), (got.Status, ErrorOf(got).Code));
    }

    [Theory]
    [InlineData("POST", Path, 405, "MethodNotAllowed")]
    [InlineData("GET", AdminPaths.Root + "unheard-of", 404, "NoSuchOperation")]
    [InlineData("GET", Path + "/", 404, "NoSuchOperation")]
    [InlineData("GET", AdminPaths.Root, 404, "NoSuchOperation")]
    public async Task Root_is_told_what_does_not_exist(string method, string path, int status, string code)
    {
        RawResponse got = await server.Raw.SendAsync(new RawRequest(method, path));
        Assert.Equal((status, code), (got.Status, ErrorOf(got).Code));
    }

    // A link is handed to others, and so is the right to send any body.
    [Fact]
    public async Task Presigned_link_and_unsigned_body_do_not_administer()
    {
        string link = server.Raw.Presign(new RawRequest("GET", Path), TimeSpan.FromMinutes(1));
        using var http = new HttpClient();
        using HttpResponseMessage presigned = await http.GetAsync(
            new Uri(server.Address, $"{Path}?{link}"), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.Forbidden, presigned.StatusCode);
        string body = await presigned.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Contains("AccessDenied", body, StringComparison.Ordinal);

        RawResponse unsigned = await server.Raw.SendAsync(new RawRequest("GET", Path) { PayloadHash = "UNSIGNED-PAYLOAD" });
        Assert.Equal((403, "AccessDenied"), (unsigned.Status, ErrorOf(unsigned).Code));
    }

    [Fact]
    public async Task Jobs_of_the_node_are_told_with_their_state()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        ClusterStatus status = await client.GetClusterWithJobsAsync(TestContext.Current.CancellationToken);
        IReadOnlyList<JobReport> jobs = Assert.Single(status.Nodes).Jobs!;
        Assert.Equal(4, jobs.Count(job => job.Name == "heal" && job.Drive is not null));
        Assert.Contains(jobs, job => job is { Name: "settle", Drive: null, SetAside: 0 });
        Assert.All(jobs, job => Assert.Contains(job.State, new[] { "idle", "running" }));
    }

    [Fact]
    public async Task A_check_goes_on_without_its_client_and_says_what_it_found()
    {
        using AdminClient client = new(Options(S3Server.SecretKey));
        string bucket = await server.NewBucketAsync();
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/kept/a", new string('a', 500_000))).Status);
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/b", "b")).Status);

        // The upload is acknowledged before the slowest drive has it. The first check ends only when that drive has it too.
        Assert.True((await CheckAsync()).IsWhole);
        HealReport report = await CheckAsync();
        HealNodeReport node = Assert.Single(report.Nodes);
        Assert.Equal(("done", true, 4), (report.State, report.IsWhole, node.Checked));
        Assert.Equal((0, 0), (node.Repaired, node.Unrepaired));
        Assert.InRange(node.Bytes, 1_000_000, 1_100_000);
        Assert.True(report.Contents is { Intact: 1, Damaged: 0, DamagedObjects: [] });

        async Task<HealReport> CheckAsync()
        {
            HealReport run = await client.StartHealAsync(
                new HealRequest { Bucket = bucket, Prefix = "kept/", Verify = true }, TestContext.Current.CancellationToken);
            Assert.Equal((true, bucket, "kept/", true), (run.IsNew, run.Bucket, run.Prefix, run.Verify));
            while (run.State == "running")
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), TestContext.Current.CancellationToken);
                run = await client.GetHealAsync(TestContext.Current.CancellationToken);
            }

            return run;
        }
    }

    [Theory]
    [InlineData("""{"bucket":"no-such-bucket"}""", 404, "NoSuchBucket")]
    [InlineData("""{"prefix":"a"}""", 400, "InvalidRequest")]
    [InlineData("""{"verify":"perhaps"}""", 400, "InvalidRequest")]
    [InlineData("", 400, "InvalidRequest")]
    public async Task A_check_of_nothing_is_refused(string body, int status, string code)
    {
        RawResponse got = await server.Raw.SendAsync(
            new RawRequest("POST", AdminPaths.Root + AdminPaths.Heal) { Body = Encoding.UTF8.GetBytes(body) });
        Assert.Equal((status, code), (got.Status, ErrorOf(got).Code));
    }

    // Path and key of such a bucket would be the admin API's.
    [Fact]
    public async Task Bucket_of_the_same_name_cannot_be_made()
    {
        RawResponse got = await server.Raw.PutAsync("/cairn", "");
        Assert.Equal((400, "InvalidBucketName"), (got.Status, got.Code));
    }

    [Fact]
    public async Task Same_path_in_a_bucket_of_a_virtual_host_is_a_key()
    {
        string bucket = await server.NewBucketAsync();
        RawResponse got = await server.Raw.SendAsync(new RawRequest("GET", Path) { Host = $"{bucket}.{S3Server.Domain}" });
        Assert.Equal((404, "NoSuchKey"), (got.Status, got.Code));
    }

    private S3ClientOptions Options(string secret) => new()
    {
        Endpoint = server.Address,
        AccessKey = S3Server.AccessKey,
        SecretKey = secret,
    };

    private static AdminError ErrorOf(RawResponse response)
    {
        Assert.Equal("application/json", response.Header("Content-Type"));
        return JsonSerializer.Deserialize(response.Body, AdminJson.Default.AdminError)!;
    }
}
