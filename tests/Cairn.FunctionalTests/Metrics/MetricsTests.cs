using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.S3.Settings;
using Cairn.Telemetry.Metrics;
using Xunit;

namespace Cairn.FunctionalTests.Metrics;

/// <summary>
/// Method: scrapes as Prometheus sends them, with tokens made here as mc makes them, right ones and wrong ones. Node and drives are
/// real, and the counts are those of requests that the tests send.
/// </summary>
public sealed partial class MetricsTests(S3Server server)
{
    private const string Own = "/cairn/metrics";
    private const string Header = """{"alg":"HS512","typ":"JWT"}""";
    private static readonly DateTimeOffset Later = DateTimeOffset.UtcNow.AddYears(100);

    [Theory]
    [InlineData(Own, "cairn_requests_total")]
    [InlineData(Own, "cairn_memory_refused_total")]
    [InlineData("/minio/v2/metrics/cluster", "minio_cluster_drive_online_total")]
    [InlineData("/minio/v2/metrics/cluster", "minio_s3_requests_total")]
    [InlineData("/minio/v2/metrics/node", "minio_node_drive_free_bytes")]
    [InlineData("/minio/v2/metrics/bucket", "")]
    [InlineData("/minio/v2/metrics/resource", "")]
    [InlineData("/minio/metrics/v3", "minio_api_requests_total")]
    [InlineData("/minio/metrics/v3/cluster", "minio_cluster_health_capacity_usable_free_bytes")]
    [InlineData("/minio/metrics/v3/system/drive", "minio_system_drive_used_bytes")]
    public async Task A_token_opens_each_address_and_none_is_open_without(string path, string name)
    {
        RawResponse answer = await ScrapeAsync(path, MakeToken());
        Assert.True(answer.Status == 200, answer.Text);
        Assert.Equal(MetricText.ContentType, answer.Header("Content-Type"));
        Assert.True(name.Length == 0 || ReadSamples(answer).Any(sample => sample.Name == name), answer.Text);
        Assert.Equal(403, (await ScrapeAsync(path, token: null)).Status);
    }

    [Fact]
    public async Task A_token_that_is_wrong_in_anything_is_refused()
    {
        string right = MakeToken();
        string[] wrong =
        [
            MakeToken(secret: "another secret"),
            MakeToken(subject: "nobody"),
            MakeToken(issuer: "somebody"),
            MakeToken(expires: DateTimeOffset.UtcNow.AddMinutes(-1)),
            MakeToken(header: """{"alg":"none","typ":"JWT"}"""),
            MakeToken(header: """{"alg":"HS256","typ":"JWT"}"""),
            right[..right.LastIndexOf('.')] + ".",
            right[..^2],
            "a.b.c",
            "x",
        ];
        foreach (string token in wrong)
        {
            RawResponse answer = await ScrapeAsync(Own, token);
            Assert.True(answer.Status == 403, $"{token}: {answer.Status} {answer.Text}");
            Assert.DoesNotContain("cairn_", answer.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Users_need_the_right_whether_they_sign_or_have_a_token()
    {
        using TestUser able = await TestUser.AddAsync(server, "diagnostics");
        using TestUser unable = await TestUser.AddAsync(server, "readwrite");
        Assert.Equal(200, (await able.GetAsync(Own)).Status);
        Assert.Equal(200, (await ScrapeAsync(Own, MakeToken(able.AccessKey, able.SecretKey))).Status);
        Assert.Equal(403, (await unable.GetAsync(Own)).Status);
        Assert.Equal(403, (await ScrapeAsync(Own, MakeToken(unable.AccessKey, unable.SecretKey))).Status);
        using TestTenant tenant = await TestTenant.AddAsync(server);
        Assert.Equal(403, (await tenant.Root.GetAsync(Own)).Status);
    }

    // minio is a bucket name like any other for those who sign.
    [Fact]
    public async Task A_signed_request_below_minio_is_for_a_bucket() =>
        Assert.Equal("NoSuchBucket", (await server.Raw.GetAsync("/minio/v2/metrics/cluster")).Code);

    [Fact]
    public async Task Metrics_are_open_where_the_operator_says_so()
    {
        RawS3 open = await StartAsync();
        foreach (string path in (string[])[Own, "/minio/v2/metrics/cluster", "/minio/metrics/v3"])
        {
            Assert.Equal(200, (await open.SendAsync(new RawRequest("GET", path) { IsSigned = false })).Status);
        }

        Assert.Equal(404, (await open.SendAsync(new RawRequest("GET", "/minio/v2/metrics/other") { IsSigned = false })).Status);
        Assert.Equal(405, (await open.SendAsync(new RawRequest("POST", Own) { IsSigned = false })).Status);
    }

    [Fact]
    public async Task Requests_are_counted_by_operation_and_outcome_with_their_bytes()
    {
        RawS3 raw = await StartAsync();
        string bucket = await server.NewBucketAsync();
        await raw.PutAsync($"/{bucket}/a", "five!");
        await raw.GetAsync($"/{bucket}/a");
        await raw.GetAsync($"/{bucket}/a");
        await raw.SendAsync(new RawRequest("HEAD", $"/{bucket}/a"));
        await raw.GetAsync($"/{bucket}/none");
        await raw.SendAsync(new RawRequest("GET", $"/{bucket}/a") { IsSigned = false });

        // A client may have its answer before the node has counted the request. Once none but the scrape is in flight, all are counted.
        while (CountInFlight(await ReadOpenAsync(raw)) > 1)
        {
            await Task.Yield();
        }

        Sample[] samples = await ReadOpenAsync(raw);
        Assert.Equal(2, ValueOf(samples, "cairn_requests_total", "GetObject", "outcome=\"ok\""));
        Assert.Equal(1, ValueOf(samples, "cairn_requests_total", "GetObject", "status=\"4xx\",outcome=\"missing\""));
        Assert.Equal(1, ValueOf(samples, "cairn_requests_total", "GetObject", "outcome=\"denied\""));
        Assert.Equal(1, ValueOf(samples, "cairn_requests_total", "PutObject", "outcome=\"ok\""));
        Assert.Equal(5, ValueOf(samples, "cairn_request_received_bytes_total", "PutObject", ""));
        Assert.Equal(0, ValueOf(samples, "cairn_request_sent_bytes_total", "HeadObject", ""));
        Assert.Equal(4, ValueOf(samples, "cairn_request_duration_seconds_count", "GetObject", ""));
        Assert.Equal(4, ValueOf(samples, "cairn_request_first_byte_seconds_bucket", "GetObject", "le=\"+Inf\""));
        double first = ValueOf(samples, "cairn_request_first_byte_seconds_sum", "GetObject", "");
        Assert.InRange(first, double.Epsilon, ValueOf(samples, "cairn_request_duration_seconds_sum", "GetObject", ""));
    }

    [Fact]
    public async Task Drives_are_told_with_place_and_room()
    {
        Sample[] samples = ReadSamples(await ScrapeAsync(Own, MakeToken()));
        Sample[] free = [.. samples.Where(sample => sample.Name == "cairn_drive_free_bytes")];
        Assert.Equal(4, free.Length);
        Assert.All(free, sample => Assert.True(sample.Value > 0 && sample.Labels.Contains("/drive", StringComparison.Ordinal)));
        Assert.Equal(4, samples.Count(sample => sample.Name == "cairn_drive_state"
            && sample.Labels.Contains("state=\"online\"", StringComparison.Ordinal)));
        Assert.Equal(1, Assert.Single(samples, sample => sample.Name == "cairn_writes_possible").Value);
    }

    /// <summary>An alert on a name that nobody has never fires.</summary>
    [Fact]
    public async Task Every_metric_that_the_alerts_name_is_there()
    {
        RawS3 raw = await StartAsync();
        string[] known = [.. (await ReadOpenAsync(raw)).Select(sample => sample.Name)];
        DirectoryInfo folder = new(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Cairn.slnx")))
        {
            folder = folder.Parent!;
        }

        string rules = await File.ReadAllTextAsync(
            Path.Combine(folder.FullName, "deploy", "prometheus", "cairn.rules.yml"), TestContext.Current.CancellationToken);
        string[] named = [.. CairnName().Matches(rules).Select(match => match.Value).Distinct()];
        Assert.True(named.Length > 8);
        // A node alone has no clock to compare its own with.
        Assert.Equal(["cairn_node_clock_deviation_seconds"], named.Except(known));
        Assert.Contains(CairnMetrics.NodeClock.Name, named);
    }

    [GeneratedRegex(@"\bcairn_[a-z_]+")]
    private static partial Regex CairnName();

    [GeneratedRegex(@"^(?<name>[a-zA-Z_:][a-zA-Z0-9_:]*)(\{(?<labels>.*)\})? (?<value>\S+)$")]
    private static partial Regex SampleLine();

    private static string MakeToken(
        string subject = S3Server.AccessKey,
        string secret = S3Server.SecretKey,
        string issuer = "prometheus",
        DateTimeOffset? expires = null,
        string header = Header)
    {
        string claims = $$"""{"iss":"{{issuer}}","sub":"{{subject}}","exp":{{(expires ?? Later).ToUnixTimeSeconds()}}}""";
        string signed = $"{Encode(Encoding.UTF8.GetBytes(header))}.{Encode(Encoding.UTF8.GetBytes(claims))}";
        return $"{signed}.{Encode(HMACSHA512.HashData(Encoding.UTF8.GetBytes(secret), Encoding.ASCII.GetBytes(signed)))}";
    }

    private static string Encode(byte[] bytes) => Base64Url.EncodeToString(bytes);

    private static Sample[] ReadSamples(RawResponse answer) =>
    [
        .. answer.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => line[0] != '#')
            .Select(line => SampleLine().Match(line) is { Success: true } match
                ? new Sample(match.Groups["name"].Value, match.Groups["labels"].Value, Parse(match.Groups["value"].Value))
                : throw new FormatException(line)),
    ];

    private static async Task<Sample[]> ReadOpenAsync(RawS3 open) =>
        ReadSamples(await open.SendAsync(new RawRequest("GET", Own) { IsSigned = false }));

    private static double CountInFlight(Sample[] samples) =>
        Assert.Single(samples, sample => sample.Name == "cairn_requests_in_flight").Value;

    private static double Parse(string value) => double.Parse(value, CultureInfo.InvariantCulture);

    private static double ValueOf(Sample[] samples, string name, string operation, string labels) => Assert.Single(samples, sample =>
        sample.Name == name
        && sample.Labels.Contains($"operation=\"{operation}\"", StringComparison.Ordinal)
        && sample.Labels.Contains(labels, StringComparison.Ordinal)).Value;

    /// <summary>An API that has counted nothing yet, with open metrics.</summary>
    private async Task<RawS3> StartAsync()
    {
        Uri address = await server.StartAsync(
            new S3Options(), change: parts => parts with { AreMetricsOpen = true, CertificateEnd = () => Later });
        return new RawS3(address, server.Signer);
    }

    private Task<RawResponse> ScrapeAsync(string path, string? token) => server.Raw.SendAsync(new RawRequest("GET", path)
    {
        IsSigned = false,
        UnsignedHeaders = token is null ? [] : [("Authorization", "Bearer " + token)],
    });

    private sealed record Sample(string Name, string Labels, double Value);
}
