using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>mc, MinIO's own client: what a team that comes from MinIO has in its scripts.</summary>
[Trait("suite", "interop")]
public sealed class MinioClientTests : ClientSession
{
    private readonly ForeignProgram _mc;

    public MinioClientTests(ClientNode node)
        : base(node)
    {
        string program = InstalledPrograms.Current("mc");
        _mc = new ForeignProgram(program, Scratch.Location, new Dictionary<string, string>
        {
            ["MC_CONFIG_DIR"] = Scratch.Combine("mc"),
            ["MC_HOST_root"] = Host(Endpoint.AccessKey, Endpoint.SecretKey),
            ["MC_HOST_alice"] = Host("alice", "alice-secret-1"),
            ["MC_HOST_job"] = Host("job-key-1", "job-secret-1"),
        });
    }

    [Fact]
    public async Task Users_policies_groups_and_keys_made_with_mc_take_effect()
    {
        await File.WriteAllTextAsync(Scratch.Combine("policy.json"), $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject","s3:PutObject"],
             "Resource":["arn:aws:s3:::{{Bucket}}/team/*"]}]}
            """);
        await File.WriteAllTextAsync(Scratch.Combine("file"), "hi");
        await _mc.CallAsync("mb", $"root/{Bucket}");
        await _mc.CallAsync("admin", "user", "add", "root", "alice", "alice-secret-1");
        Assert.NotEqual(0, (await PutAsync("alice", "team/a")).ExitCode);

        await _mc.CallAsync("admin", "policy", "create", "root", "team", Scratch.Combine("policy.json"));
        await _mc.CallAsync("admin", "group", "add", "root", "devs", "alice");
        await _mc.CallAsync("admin", "policy", "attach", "root", "team", "--group", "devs");
        Assert.Contains("alice", (await _mc.CallAsync("admin", "group", "info", "root", "devs")).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await PutAsync("alice", "team/a")).ExitCode);
        Assert.NotEqual(0, (await PutAsync("alice", "other/a")).ExitCode);

        await _mc.CallAsync(
            "admin", "user", "svcacct", "add", "root", "alice", "--access-key", "job-key-1", "--secret-key", "job-secret-1");
        Assert.Equal("hi", (await _mc.CallAsync("cat", $"job/{Bucket}/team/a")).Output);

        await _mc.CallAsync("admin", "accesskey", "sts-revoke", "root", "alice", "--all");
        await _mc.CallAsync("admin", "user", "disable", "root", "alice");
        Assert.NotEqual(0, (await _mc.RunAsync(["cat", $"alice/{Bucket}/team/a"])).ExitCode);
        Assert.NotEqual(0, (await _mc.RunAsync(["cat", $"job/{Bucket}/team/a"])).ExitCode);
        Assert.Contains("disabled", (await _mc.CallAsync("admin", "user", "ls", "root")).Output, StringComparison.Ordinal);

        await _mc.CallAsync("admin", "user", "rm", "root", "alice");
        await _mc.CallAsync("admin", "group", "rm", "root", "devs");
        await _mc.CallAsync("admin", "policy", "rm", "root", "team");
    }

    [Fact]
    public async Task Objects_and_buckets_are_encrypted_with_mc()
    {
        await File.WriteAllTextAsync(Scratch.Combine("file"), "hi");
        await _mc.CallAsync("mb", $"root/{Bucket}");
        await _mc.CallAsync("cp", "--enc-s3", $"root/{Bucket}", Scratch.Combine("file"), $"root/{Bucket}/s3");
        Assert.Contains("SSE-S3", (await _mc.CallAsync("stat", $"root/{Bucket}/s3")).Output, StringComparison.Ordinal);
        await _mc.CallAsync("encrypt", "set", "sse-s3", $"root/{Bucket}");
        await _mc.CallAsync("cp", Scratch.Combine("file"), $"root/{Bucket}/by-default");
        Assert.Contains("SSE-S3", (await _mc.CallAsync("stat", $"root/{Bucket}/by-default")).Output, StringComparison.Ordinal);
        Assert.Equal("hi", (await _mc.CallAsync("cat", $"root/{Bucket}/by-default")).Output);
        await _mc.CallAsync("encrypt", "clear", $"root/{Bucket}");
    }

    [Fact]
    public async Task Metrics_open_with_the_token_that_mc_makes()
    {
        string generated = (await _mc.CallAsync("admin", "prometheus", "generate", "root")).Output;
        string token = generated.Split('\n').Single(line => line.Contains("bearer_token:", StringComparison.Ordinal)).Split(':')[1].Trim();
        using HttpClient monitor = new() { BaseAddress = Endpoint.Address };
        monitor.DefaultRequestHeaders.Authorization = new("Bearer", token);
        string own = await monitor.GetStringAsync("/cairn/metrics", TestContext.Current.CancellationToken);
        Assert.Contains("cairn_writes_possible 1", own, StringComparison.Ordinal);

        string cluster = (await _mc.CallAsync("admin", "prometheus", "metrics", "root")).Output;
        Assert.Contains("minio_cluster_health_status", cluster, StringComparison.Ordinal);
        string third = (await _mc.CallAsync("admin", "prometheus", "metrics", "root", "--api-version", "v3")).Output;
        Assert.Contains("minio_cluster_health_drives_online_count", third, StringComparison.Ordinal);
        await _mc.CallAsync("admin", "prometheus", "metrics", "root", "bucket");
    }

    private Task<ProgramResult> PutAsync(string who, string key) =>
        _mc.RunAsync(["cp", Scratch.Combine("file"), $"{who}/{Bucket}/{key}"]);

    private string Host(string accessKey, string secretKey) => $"http://{accessKey}:{secretKey}@{Endpoint.Address.Authority}";
}
