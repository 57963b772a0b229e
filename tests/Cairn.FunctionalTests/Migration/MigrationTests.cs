using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>Migrates between two Cairn stores. The interop script pull.py covers MinIO, its identities, and Garage.</summary>
[Trait("suite", "slow")]
public sealed partial class MigrationTests(S3Server server, OldStore old)
    : IClassFixture<OldStore>, IAsyncLifetime, IMigrationObserver
{
    private const string Versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    private const string Tags = "<Tagging><TagSet><Tag><Key>a b</Key><Value>c+d=e</Value></Tag></TagSet></Tagging>";

    private readonly string _bucket = $"migrated-{Guid.NewGuid():N}";
    private readonly List<Finding> _findings = [];

    private RawS3 Source => old.Server.Raw;

    private RawS3 Target => server.Raw;

    private IEnumerable<string> Problems => _findings.Where(finding => finding.Kind == FindingKind.ObjectProblem)
        .Select(finding => finding.Item.Replace(_bucket, "", StringComparison.Ordinal).Trim(' ', '/')).Order();

    public async ValueTask InitializeAsync()
    {
        old.Handler = null;
        await PutAsync(Source, "", "");
    }

    public ValueTask DisposeAsync() => default;

    void IMigrationObserver.OnPlan(MigrationPlan plan) => _findings.Clear();

    void IMigrationObserver.OnProgress(MigrationProgress progress)
    {
    }

    void IMigrationObserver.OnFinding(Finding finding) => _findings.Add(finding);

    [Fact]
    public async Task A_dry_run_creates_nothing()
    {
        await FillAsync("k");
        Assert.False((await MigrateAsync(new() { IsDryRun = true })).IsComplete);
        Assert.Equal("NoSuchBucket", await ReadAsync("k"));
    }

    [Fact]
    public async Task Versions_of_the_same_second_keep_their_order_and_their_new_ids_are_reported()
    {
        await PutAsync(Source, "", Versioning, "versioning");
        Dictionary<string, string> contents = [];
        for (int index = 0; index < 25; index++)
        {
            contents[(await PutAsync(Source, "k", $"{index}")).Header("x-amz-version-id")!] = $"{index}";
        }

        string marker = (await DeleteAsync(Source, "k")).Header("x-amz-version-id")!;
        await ExpectAsync(copied: 26);
        Assert.Equal("NoSuchKey", await ReadAsync("k"));
        foreach ((string id, string content) in contents)
        {
            Assert.Equal(content, await ReadAsync("k", $"versionId={_findings.Single(finding => finding.VersionId == id).NewVersionId}"));
        }

        await DeleteAsync(Source, "k", $"versionId={marker}");
        await DeleteAsync(Source, "k", $"versionId={contents.Keys.Last()}");
        await ExpectAsync(deleted: 2);
        Assert.Equal("23", await ReadAsync("k"));
    }

    [Fact]
    public async Task A_copy_is_updated_after_the_source_has_deleted_a_version_of_the_same_date()
    {
        await PutAsync(Source, "", Versioning, "versioning");
        await ImportAsync(0, 1, 2);
        await ExpectAsync(copied: 3);
        await DeleteAsync(Source, "k", $"versionId={IdOf(0)}");
        await PutAsync(Source, "k", Tags, "tagging");
        await ExpectAsync(updated: 1, deleted: 1);
        Assert.Equal("2", await ReadAsync("k"));
        Assert.Contains("c+d=e", await ReadAsync("k", "tagging"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_versions_follow_those_of_the_same_date_although_the_source_has_deleted_some(bool followsMarker)
    {
        await PutAsync(Source, "", Versioning, "versioning");
        await ImportAsync(0, 1, 2);
        await ImportAsync(3, followsMarker);
        await ExpectAsync(copied: 4);
        await DeleteAsync(Source, "k", $"versionId={IdOf(0)}");
        await DeleteAsync(Source, "k", $"versionId={IdOf(1)}");
        await ImportAsync(4, 5);
        await ExpectAsync(copied: 2, deleted: 2);
        Assert.Equal("5", await ReadAsync("k"));

        await ImportAsync(6);
        await ExpectAsync(copied: 1);
        Assert.Equal("6", await ReadAsync("k"));
    }

    [Fact]
    public async Task A_new_version_follows_a_kept_copy_of_the_same_date()
    {
        await PutAsync(Source, "", Versioning, "versioning");
        await ImportAsync(0, 1);
        await ExpectAsync(copied: 2);
        await DeleteAsync(Source, "k", $"versionId={IdOf(0)}");
        await DeleteAsync(Source, "k", $"versionId={IdOf(1)}");
        await ImportAsync(2);
        await MigrateAsync(new() { Deletes = false });
        Assert.Equal("2", await ReadAsync("k"));
        Assert.Empty(Problems);
    }

    [Fact]
    public async Task A_late_version_goes_between_its_neighbors_of_the_same_date()
    {
        await PutAsync(Source, "", Versioning, "versioning");
        await ImportAsync(0, 1, 2, 3, 4);
        await ExpectAsync(copied: 5);
        await DeleteAsync(Target, "k", $"versionId={IdOf(3)}");
        await DeleteAsync(Source, "k", $"versionId={IdOf(0)}");
        await DeleteAsync(Source, "k", $"versionId={IdOf(1)}");
        Assert.True((await MigrateAsync(new() { AllowsRunAfterSwitch = true })).IsComplete, string.Join('\n', _findings));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Suspended_versioning_that_object_lock_forbids_is_reported_with_its_cause(bool overwrites)
    {
        string suspended = Versioning.Replace("Enabled", "Suspended", StringComparison.Ordinal);
        await PutAsync(Source, "", suspended, "versioning");
        await FillAsync("k");
        await Target.PutAsync($"/{_bucket}", "", ("x-amz-bucket-object-lock-enabled", "true"));

        await MigrateAsync(new() { OverwritesSettings = overwrites });

        Assert.Equal("k", await ReadAsync("k"));
        string message = Assert.Single(_findings, finding => finding.Kind == FindingKind.SettingProblem).Message;
        Assert.Contains("object lock", message, StringComparison.Ordinal);
        Assert.Contains("Enable versioning in the source", message, StringComparison.Ordinal);
        RawResponse refusal = await Target.SendAsync(new RawRequest("PUT", $"/{_bucket}") { Query = "versioning" }.WithText(suspended));
        Assert.Equal((409, "InvalidBucketState"), (refusal.Status, refusal.Code));
        Assert.Contains("a bucket without object lock", refusal.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_later_run_copies_only_what_changed()
    {
        await FillAsync("same", "replaced", "deleted", "tagged");
        await ExpectAsync(copied: 4);
        await PutAsync(Source, "replaced", "new");
        await PutAsync(Source, "tagged", Tags, "tagging");
        await ExpectAsync(copied: 1, updated: 1);
        await DeleteAsync(Source, "deleted");
        Assert.Equal(0, (await MigrateAsync(new() { Deletes = false })).DeletedVersions);
        await ExpectAsync(deleted: 1);
        Assert.Equal(("new", "NoSuchKey"), (await ReadAsync("replaced"), await ReadAsync("deleted")));
        Assert.Contains("c+d=e", await ReadAsync("tagged", "tagging"), StringComparison.Ordinal);
        Assert.DoesNotContain("Status", await ReadAsync("", "versioning"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_that_clients_wrote_to_the_target_is_kept()
    {
        await FillAsync("both", "orphan", "tagged", "tagged-orphan");
        await ExpectAsync(copied: 4);
        await PutAsync(Target, "both", "client");
        await PutAsync(Target, "orphan", "client");
        await PutAsync(Target, "tagged", Tags, "tagging");
        await PutAsync(Target, "tagged-orphan", Tags, "tagging");
        await Target.PutAsync($"/{_bucket}/copy", "", ("x-amz-copy-source", $"/{_bucket}/tagged"), ("x-amz-tagging-directive", "REPLACE"));
        await PutAsync(Source, "both", "newer");
        await DeleteAsync(Source, "orphan");
        await DeleteAsync(Source, "tagged-orphan");

        Assert.Equal(new MigrationReport { ObjectProblems = 2 }, await MigrateAsync());
        Assert.Equal(["both", "tagged"], Problems);
        Assert.Equal(("client", "client", "tagged"), (await ReadAsync("both"), await ReadAsync("orphan"), await ReadAsync("copy")));
        Assert.Contains("c+d=e", await ReadAsync("tagged", "tagging"), StringComparison.Ordinal);
        Assert.Equal("tagged-orphan", await ReadAsync("tagged-orphan"));
    }

    [Fact]
    public async Task An_incomplete_listing_or_another_bucket_of_the_same_name_deletes_nothing()
    {
        await FillAsync("k");
        await ExpectAsync(copied: 1);
        old.Handler = context => context.Request.Query.ContainsKey("list-type")
            ? context.Response.WriteAsync("<ListBucketResult/>")
            : old.ForwardAsync(context);
        await MigrateAsync();
        Assert.Equal(["k"], Problems);

        await DeleteAsync(Source, "k");
        old.Handler = context => context.Request.Path != "/" ? old.ForwardAsync(context) : context.Response.WriteAsync(
            $"<ListAllMyBucketsResult><Bucket><Name>{_bucket}</Name><CreationDate>2020-01-01</CreationDate></Bucket>"
            + "</ListAllMyBucketsResult>");
        await FillAsync("other");
        await ExpectAsync(copied: 1);
        Assert.Equal("k", await ReadAsync("k"));
    }

    [Fact]
    public async Task A_source_bucket_that_was_emptied_deletes_nothing()
    {
        await FillAsync("k");
        await ExpectAsync(copied: 1);
        await DeleteAsync(Source, "k");
        Assert.False((await MigrateAsync()).IsComplete);
        Assert.Equal("k", await ReadAsync("k"));
    }

    [Fact]
    public async Task A_source_that_throttles_and_cuts_downloads_short_is_copied_exactly()
    {
        string content = string.Join(',', Enumerable.Range(0, 2_000));
        await PutAsync(Source, "k", content);
        int requests = 0;
        old.Handler = context =>
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Interlocked.Increment(ref requests) % 2 == 1
                ? Task.CompletedTask
                : old.ForwardAsync(context, body => IsDownload(context, "k") ? [.. body.Take(1_000)] : body);
        };
        await ExpectAsync(copied: 1);
        Assert.Equal(content, await ReadAsync("k"));
    }

    [Fact]
    public async Task An_object_that_is_replaced_in_the_middle_of_its_download_is_not_mixed()
    {
        await PutAsync(Source, "k", "aaaa");
        old.Handler = async context =>
        {
            await old.ForwardAsync(context, body => IsDownload(context, "k") ? body[..2] : body);
            if (IsDownload(context, "k"))
            {
                old.Handler = null;
                await PutAsync(Source, "k", "bbbb");
            }
        };
        await ExpectAsync(copied: 1);
        Assert.Equal("bbbb", await ReadAsync("k"));
    }

    [Fact]
    public async Task A_source_that_goes_away_ends_the_run_and_the_next_run_continues()
    {
        await FillAsync("a", "b", "c");
        bool isGone = false;
        old.Handler = context => (isGone |= IsDownload(context, "b")) ? Task.Run(context.Abort) : old.ForwardAsync(context);
        await Assert.ThrowsAsync<IOException>(() => MigrateAsync(new() { Concurrency = 1 }));
        Assert.Empty(Problems);
        old.Handler = null;
        await ExpectAsync(copied: 2);
    }

    [Fact]
    public async Task A_write_during_the_run_makes_it_incomplete()
    {
        await FillAsync("k");
        old.Handler = async context =>
        {
            await (IsDownload(context, "k") ? FillAsync("late") : Task.CompletedTask);
            await old.ForwardAsync(context);
        };
        Assert.False((await MigrateAsync()).IsComplete);
        Assert.Equal(["bucket"], Problems);
        await ExpectAsync();
    }

    [Fact]
    public async Task Damaged_content_is_reported_and_lifecycle_rules_wait_until_it_has_arrived()
    {
        const string Rule = "<Rule><Filter/><Status>Enabled</Status><Expiration><Days>9000</Days></Expiration></Rule>";
        await PutAsync(Source, "", $"<LifecycleConfiguration>{Rule}</LifecycleConfiguration>", "lifecycle");
        await FillAsync("bad", "good");
        await UploadAsync("parts");
        old.Handler = context => old.ForwardAsync(
            context, body => IsDownload(context, "bad") || IsDownload(context, "parts") ? [7, .. body[1..]] : body);
        Assert.Equal(1, (await MigrateAsync()).EqualVersions);
        Assert.Equal(["bad", "parts"], Problems);
        Assert.Equal(("NoSuchKey", "NoSuchKey"), (await ReadAsync("bad"), await ReadAsync("parts")));
        Assert.Equal("NoSuchLifecycleConfiguration", await ReadAsync("", "lifecycle"));

        RequestDelegate damage = old.Handler;
        old.Handler = null;
        await ExpectAsync(copied: 2);
        Assert.Contains("<Days>9000</Days>", await ReadAsync("", "lifecycle"), StringComparison.Ordinal);

        old.Handler = damage;
        await MigrateAsync(new() { ComparesContent = true });
        Assert.Equal(["bad", "parts"], Problems);
    }

    [Fact]
    public async Task Parts_keep_their_boundaries_and_only_the_uploads_of_a_migration_are_aborted()
    {
        await UploadAsync("k");
        await PutAsync(Target, "", "");
        RawUpload clients = await RawUpload.BeginAsync(Target, $"/{_bucket}/k");
        RawResponse leftover = await Target.SendAsync(new RawRequest("POST", $"/{_bucket}/k")
        {
            Query = "uploads&versionId=null",
            Headers = [("x-minio-source-replication-request", "true"), ("x-cairn-migration", "a.b.c")],
        });
        Assert.Equal(200, leftover.Status);

        await ExpectAsync(copied: 1);
        Assert.Equal("end", await ReadAsync("k", "partNumber=2"));
        RawResponse uploads = await Target.GetAsync($"/{_bucket}", "uploads");
        Assert.Equal(clients.Id, uploads.Xml.Descendants().Single(element => element.Name.LocalName == "UploadId").Value);
    }

    [Fact]
    public async Task A_setting_that_differs_is_replaced_only_on_request()
    {
        await PutAsync(Source, "", Tags, "tagging");
        await ExpectAsync();
        await PutAsync(Target, "", Tags.Replace("c+d=e", "mine", StringComparison.Ordinal), "tagging");
        Assert.Equal(1, (await MigrateAsync()).SettingProblems);
        Assert.Contains("mine", await ReadAsync("", "tagging"), StringComparison.Ordinal);
        await MigrateAsync(new() { OverwritesSettings = true });
        await ExpectAsync();
    }

    [Fact]
    public async Task Foreign_parts_and_settings_are_named_in_every_run()
    {
        Dictionary<string, string> documents = new()
        {
            ["tagging"] = Tags.Replace("<Tag>", "<Tag><Key>aws:a</Key><Value/></Tag><Tag>", StringComparison.Ordinal),
            ["policy"] = $$"""
                {"Statement":{"Effect":"Deny","Principal":"*","Action":["s3:Teleport","s3:GetObjectAcl"],
                "Resource":"arn:aws:s3:::{{_bucket}}/*"} }
                """,
            ["inventory"] = "<ListInventoryConfigurationsResult><A><Id>x</Id></A></ListInventoryConfigurationsResult>",
            ["metrics"] = "<ListMetricsConfigurationsResult><IsTruncated/></ListMetricsConfigurationsResult>",
            ["accelerate"] = "<AccelerateConfiguration><Status>Suspended</Status></AccelerateConfiguration>",
        };
        old.Handler = context => context.Request.Query.Keys.FirstOrDefault(documents.ContainsKey) is { } name
            ? context.Response.WriteAsync(documents[name])
            : old.ForwardAsync(context);
        for (int run = 0; run < 2; run++)
        {
            await MigrateAsync();
            Assert.Equal(
                ["Note policy", "Note tagging", "SettingProblem inventory"],
                _findings.Where(finding => finding.Item.EndsWith(_bucket, StringComparison.Ordinal))
                    .Select(finding => $"{finding.Kind} {finding.Item.Split(' ')[0]}").Order());
        }
    }

    [Fact]
    public async Task The_mark_is_hidden_from_other_clients()
    {
        const string Mark = "x-cairn-migration";
        await FillAsync("k");
        await ExpectAsync(copied: 1);
        Assert.Null((await Target.GetAsync($"/{_bucket}/k")).Header(Mark));
        Assert.DoesNotContain(Mark, await ReadAsync("", "list-type=2&metadata=true"), StringComparison.OrdinalIgnoreCase);

        string statement = $$"""{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{_bucket}}/*"}""";
        await PutAsync(Target, "", $$"""{"Version":"2012-10-17","Statement":[{{statement}}]}""", "policy");
        RawResponse anonymous = await Target.SendAsync(new("GET", $"/{_bucket}/k") { IsSigned = false, Headers = [(Mark, "true")] });
        Assert.Equal((200, null), (anonymous.Status, anonymous.Header(Mark)));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("\"of-an-object\"", 0)]
    public async Task An_object_is_not_mistaken_for_an_export_of_identities(string? etag, int files)
    {
        old.ServeIdentities(etag, ("policies.json", ""));
        using var source = new S3Source(Connect(old.Proxy), new() { Buckets = [_bucket] });
        Assert.Equal(files, (await source.ReadCatalogAsync(TestContext.Current.CancellationToken)).Identities.Count);
    }

    [Fact]
    public async Task A_member_of_a_refused_group_gets_no_permissions()
    {
        string user = ExportUser(group: new string('g', 1000));
        await MigrateAsync();
        Assert.Contains(_findings, finding => finding.Item == $"permissions of user {user}");
        Assert.Equal("AccessDenied", (await Assert.ThrowsAsync<S3Exception>(() => ReadAsUserAsync(user))).Code);
    }

    [Fact]
    public async Task Users_wait_until_the_bucket_policy_in_the_target_denies_something_too()
    {
        string statement = $$"""{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{_bucket}}/secret"}""";
        string policy = $$"""{"Version":"2012-10-17","Statement":[{{statement}}]}""";
        await PutAsync(Source, "", policy, "policy");
        await PutAsync(Target, "", "");
        await PutAsync(Target, "", policy.Replace("Deny", "Allow", StringComparison.Ordinal), "policy");
        string user = ExportUser(group: _bucket);

        await MigrateAsync();
        Assert.Equal("InvalidAccessKeyId", (await Assert.ThrowsAsync<S3Exception>(() => ReadAsUserAsync(user))).Code);
        await MigrateAsync(new() { OverwritesSettings = true });
        await ReadAsUserAsync(user);
    }

    private static S3ClientOptions Connect(Uri address) =>
        new() { Endpoint = address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static string IdOf(int index) => $"00000000-0000-4000-8000-00000000010{index}";

    private async Task ImportAsync(params int[] indexes)
    {
        foreach (int index in indexes)
        {
            await ImportAsync(index, isMarker: false);
        }
    }

    /// <summary>Gives the source a version of the key k. A listing shows the same date for all such versions.</summary>
    private async Task ImportAsync(int index, bool isMarker)
    {
        RawRequest import = new(isMarker ? "DELETE" : "PUT", $"/{_bucket}/k")
        {
            Query = $"versionId={IdOf(index)}",
            Headers =
            [
                ("x-minio-source-replication-request", "true"),
                ("x-minio-source-mtime", $"2020-01-01T00:00:00.000{index}Z"),
                .. isMarker ? [("x-minio-source-deletemarker", "true")] : Array.Empty<(string, string)>(),
            ],
        };
        Assert.InRange((await Source.SendAsync(isMarker ? import : import.WithText($"{index}"))).Status, 200, 204);
    }

    private string ExportUser(string group)
    {
        string user = _bucket[^20..];
        old.ServeIdentities(
            etag: null,
            ("users.json", $$$"""{"{{{user}}}":{"secretKey":"{{{user}}}-secret"}}"""),
            ("user_mappings.json", $$$"""{"{{{user}}}":{"policy":"readwrite"}}"""),
            ("groups.json", $$$"""{"{{{group}}}":{"members":["{{{user}}}"]}}"""));
        return user;
    }

    private async Task ReadAsUserAsync(string user)
    {
        using var client = new S3Client(Connect(server.Address) with { AccessKey = user, SecretKey = $"{user}-secret" });
        await client.FindBucketSettingAsync(_bucket, "versioning", TestContext.Current.CancellationToken);
    }

    private bool IsDownload(HttpContext context, string key) =>
        context.Request is { Method: "GET", Query.Count: 0 } && context.Request.Path == $"/{_bucket}/{key}";

    private async Task<MigrationReport> MigrateAsync(MigrationOptions? options = null)
    {
        options = (options ?? new()) with { Buckets = [_bucket], RetryDelay = TimeSpan.Zero };
        using var source = new S3Source(Connect(old.Proxy), options);
        return await Migrator.RunAsync(source, Connect(server.Address), options, this, TestContext.Current.CancellationToken);
    }

    private async Task ExpectAsync(long copied = 0, long updated = 0, long deleted = 0)
    {
        MigrationReport report = await MigrateAsync();
        Assert.True(report.IsComplete, string.Join('\n', _findings));
        Assert.Equal((copied, updated, deleted), (report.CopiedVersions, report.UpdatedVersions, report.DeletedVersions));
    }

    private async Task FillAsync(params string[] keys) => await Task.WhenAll(keys.Select(key => PutAsync(Source, key, key)));

    private async Task UploadAsync(string key)
    {
        RawUpload upload = await RawUpload.BeginAsync(Source, $"/{_bucket}/{key}");
        await upload.PutAsync(1, new byte[(5 << 20) + 11]);
        await upload.PutAsync(2, "end"u8.ToArray());
        Assert.Equal(200, (await upload.CompleteAsync()).Status);
    }

    private async Task<RawResponse> PutAsync(RawS3 store, string key, string body, string query = "")
    {
        RawResponse response = await store.SendAsync(new RawRequest("PUT", $"/{_bucket}/{key}") { Query = query }.WithText(body));
        Assert.True(response.Status < 300, response.Text);
        return response;
    }

    private Task<RawResponse> DeleteAsync(RawS3 store, string key, string query = "") =>
        store.SendAsync(new RawRequest("DELETE", $"/{_bucket}/{key}") { Query = query });

    /// <summary>Returns the target's response body, or its error code.</summary>
    private async Task<string> ReadAsync(string key, string query = "") =>
        await Target.GetAsync($"/{_bucket}/{key}", query) is var response && response.Status < 300 ? response.Text : response.Code!;
}
