using System.Net;
using System.Text;
using Amazon.S3;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Http.Calls;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Planning;
using Cairn.S3.Settings;
using Cairn.Server.Startup;
using Xunit;

namespace Cairn.FunctionalTests.Provisioning;

/// <summary>Each test has its own node, because exporting and pruning concern the whole store.</summary>
public sealed class ProvisioningTests : IAsyncLifetime
{
    private const string Secret = "a secret of the app";

    private const string Everything = """
        x-defaults: &defaults {versioning: enabled, quota: 1GiB}
        policies:
          reader: &reader
            Version: 2012-10-17
            Statement:
              - {Effect: Allow, Action: "s3:*", Resource: "arn:aws:s3:::*", Condition: {Bool: {"aws:SecureTransport": false}}}
        users:
          app: {policies: [reader, diagnostics], expires: 2099-01-01}
          "007": {enabled: no}
        groups:
          team: {members: [app, "007"], policies: readonly, enabled: false}
          "CN=Editors, dc=example": {policies: [reader]}
        keys:
          app-key: {user: app, secret: {env: SECRET}, description: "none", expires: "2098-01-01T12:00:00+02:00", policy: *reader}
          root-key: {root: true, secret: {file: secret.txt}}
        buckets:
          locked:
            website: {redirectAllRequestsTo: {hostName: example.com, protocol: https}}
            objectLock: {mode: governance, days: 3}
            encryption: {algorithm: "aws:kms", masterKey: spare-key, blockedTypes: SSE-C}
          photos:
            <<: *defaults
            quota: 1536 MiB
            encryption: aes256
            tags: {team: "größe: 1", "true": "010", empty: ""}
            anonymous: download
            ownership: ObjectWriter
            acl: [{grantee: owner, permission: FULL_CONTROL}, {grantee: authenticated, permission: READ}]
            publicAccessBlock: {blockPublicPolicy: true}
            cors: {allowedOrigins: "*", allowedMethods: [get, PUT], maxAgeSeconds: 60}
            website:
              indexDocument: index.html
              errorDocument: {Key: 404.html}
              routingRules: [{condition: {keyPrefixEquals: old/}, redirect: {replaceKeyPrefixWith: "", httpRedirectCode: 302}}]
            lifecycle:
              - {id: tmp, filter: {and: {prefix: " ", tags: [{key: a, value: b}]}}, expiration: {days: 7000}}
              - {"ID": "aws", "Status": "Disabled", "Filter": {}, "NoncurrentVersionExpiration": {"NoncurrentDays": 9}}
            seed: {folder: files, prefix: samples}
        """;

    private readonly S3Server _server = new();
    private Provisioner _provisioner = null!;
    private AdminClient _admin = null!;
    private Action? _onOpen;

    private AmazonS3Client S3 => _server.Client;

    public async ValueTask InitializeAsync()
    {
        await _server.InitializeAsync();
        _provisioner = new(OptionsOf(_server));
        _admin = new(OptionsOf(_server));
    }

    public async ValueTask DisposeAsync()
    {
        _provisioner.Dispose();
        _admin.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Everything_is_created_and_an_export_describes_it_exactly()
    {
        Assert.DoesNotContain(Secret, await ApplyAsync(Everything), StringComparison.Ordinal);

        Assert.True(await CanSignAsync("app-key", Secret) && await CanSignAsync("root-key", Secret));
        Assert.Equal(1536L << 20, (await _admin.GetQuotaAsync("photos", default)).Size);
        Assert.Equal(VersionStatus.Enabled, (await S3.GetBucketVersioningAsync("photos")).VersioningConfig.Status);
        Assert.Equal("404.html", (await S3.GetBucketWebsiteAsync("photos")).WebsiteConfiguration.ErrorDocument);
        Assert.Equal(7000, (await S3.GetLifecycleConfigurationAsync("photos")).Configuration.Rules[0].Expiration.Days);
        Assert.Equal("AES256", (await S3.GetObjectMetadataAsync("photos", "samples/a.txt")).ServerSideEncryptionMethod.Value);
        Assert.Equal("seed", await ReadAnonymouslyAsync("photos/samples/a.txt"));
        Assert.Empty(await ApplyAsync(Everything, prunes: true));

        string export = await _provisioner.ExportAsync(default);
        Assert.DoesNotContain(Secret, export, StringComparison.Ordinal);
        Assert.Empty(await ApplyAsync(export, prunes: true));

        await using S3Server other = new();
        await other.InitializeAsync();
        using Provisioner copy = new(OptionsOf(other));
        string withSecrets = export.Replace("-key:\n", "-key:\n    secret: {env: SECRET}\n", StringComparison.Ordinal);
        await copy.ApplyAsync(await copy.PlanAsync(Parse(withSecrets), prunes: false, default), default);
        Assert.Equal(export, await copy.ExportAsync(default));
    }

    [Fact]
    public async Task A_share_link_is_neither_exported_nor_pruned()
    {
        await ApplyAsync(Everything);
        string before = await _provisioner.ExportAsync(default);

        await _admin.CreateShareAsync(new() { Bucket = "photos", Key = "samples/a.txt", Seconds = 600 }, default);

        Assert.Equal(before, await _provisioner.ExportAsync(default));
        Assert.Empty(await ApplyAsync(before, prunes: true));
    }

    [Fact]
    public async Task Only_the_stated_fields_change_and_only_pruning_removes_the_others()
    {
        await ApplyAsync(Everything);
        const string Smaller = """
            users: [app]
            keys: {app-key: {user: app, secret: another-secret, expires: none}}
            buckets: {photos: {quota: 2GiB}}
            """;
        Assert.Equal(
            "Update key app-key|- expires: \"2098-01-01T10:00:00Z\"|~ secret: (changed)|"
                + "Update bucket photos|- quota: 1536MiB|+ quota: 2GiB",
            await ApplyAsync(Smaller));
        Assert.True(await CanSignAsync("app-key", "another-secret") && await CanSignAsync("root-key", Secret));

        using Provisioner asKey = new(OptionsOf(_server) with { AccessKey = "root-key", SecretKey = Secret });
        await Assert.ThrowsAsync<ProvisioningException>(() => asKey.PlanAsync(Parse(Smaller), prunes: true, default));

        await ApplyAsync(Smaller, prunes: true);
        Assert.Empty(await ApplyAsync(Smaller, prunes: true));
        Assert.Equal(["app"], (await _admin.ListUsersAsync(default)).Select(user => user.Name));
        Assert.False(await CanSignAsync("root-key", Secret));
        Assert.Equal(2, (await _admin.ListGroupsAsync(default)).Length);
        Assert.Equal(2, (await S3.ListBucketsAsync()).Buckets.Count);
        await Assert.ThrowsAsync<HttpRequestException>(() => ReadAnonymouslyAsync("photos/samples/a.txt"));
    }

    [Fact]
    public async Task A_role_is_created_changed_exported_and_pruned()
    {
        const string Role = """
            roles:
              ci:
                trust: {Statement: [{Effect: Allow, Principal: {Federated: github}, Action: "sts:*"}]}

            """;
        await ApplyAsync(Role + "    policies: [readonly]");
        Assert.Equal("Update role ci|+ description: builds", await ApplyAsync(Role + "    description: builds"));
        await ApplyAsync(Role + "    maxSessionSeconds: 7200");
        Assert.Equal(["readonly"], Assert.Single(await _admin.ListRolesAsync(default)).Policies);
        string export = await _provisioner.ExportAsync(default);
        Assert.Empty(await ApplyAsync(export, prunes: true));

        await ApplyAsync("roles: {}", prunes: true);
        Assert.Empty(await _admin.ListRolesAsync(default));
        await ApplyAsync(export);
        Assert.Equal("builds", Assert.Single(await _admin.ListRolesAsync(default)).Description);
        Assert.Equal(7200, Assert.Single(await _admin.ListRolesAsync(default)).MaxSessionSeconds);
    }

    [Fact]
    public async Task Replication_rules_are_created_after_their_target()
    {
        await S3.PutBucketAsync("copies");
        await ApplyAsync($$"""
            buckets:
              source:
                replication: {rules: [{destination: "arn:aws:s3:::copies", deleteReplication: enabled}]}
                replicationTargets:
                  - address: {{_server.Address}}copies
                    accessKey: {{S3Server.AccessKey}}
                    secret: {{S3Server.SecretKey}}
                    bandwidth: 1M
            """);
        Assert.Equal(1 << 20, Assert.Single(await _admin.ListRemoteTargetsAsync(default)).BytesPerSecond);
        Assert.Empty(await ApplyAsync(await _provisioner.ExportAsync(default), prunes: true));
    }

    [Fact]
    public async Task A_tenant_exports_its_own_account_and_is_shown_what_is_omitted()
    {
        AccountReceipt account = await _admin.AddAccountAsync("tenant", default);
        using Provisioner tenant = new(OptionsOf(_server) with { AccessKey = account.AccessKey, SecretKey = account.SecretKey });
        await tenant.ApplyAsync(await tenant.PlanAsync(Parse("buckets: [theirs]"), prunes: false, default), default);

        string export = await tenant.ExportAsync(default);
        Assert.Contains("# The field quota is omitted", export, StringComparison.Ordinal);
        Assert.Contains("bucket theirs", Parse(export).ItemIds);
        Assert.Empty(await tenant.PlanAsync(Parse(export), prunes: true, default));
    }

    [Fact]
    public async Task A_problem_that_depends_on_the_store_names_its_line_and_field()
    {
        await RefuseAsync("users:\n  a: {policies: nothing}", "line 2: users.a.policies: The policy nothing does not exist");
        await RefuseAsync("users: [a]\nkeys:\n  abc: {user: a, secret: {env: X}}", "line 3: keys.abc.secret: The variable X");
        await RefuseAsync("users: [a]\nkeys:\n  abc: {user: a}", "line 3: keys.abc: A new key needs");
        await RefuseAsync("policies:\n  readonly: {Statement: []}", "line 2: policies.readonly: This policy is built in");
        await RefuseAsync("buckets:\n  abc:\n    lifecycle: {id: a}", "line 3: buckets.abc.lifecycle: ");
        Assert.Empty(await _admin.ListUsersAsync(default));

        async Task RefuseAsync(string yaml, string expected) => Assert.Contains(
            expected, (await Assert.ThrowsAsync<ProvisioningException>(() => ApplyAsync(yaml))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_check_refuses_a_value_before_anything_changes_and_as_the_real_request_would()
    {
        const string Key = "root: true, secret: {env: SECRET}";
        const string Trust = "{Statement: [{Effect: Allow, Principal: {AWS: '000000000000'}, Action: sts:AssumeRole}]}";
        string[] files =
        [
            "keys: {ci: {" + Key + "}}",
            "keys: {" + S3Server.AccessKey + ": {" + Key + "}}",
            "keys: {key1: {root: true, secret: short}}",
            "keys: {key2: {" + Key + ", requests: 2000000}}",
            "keys: {key3: {" + Key + ", bandwidth: 1KiB}}",
            "keys: {key4: {" + Key + ", expires: 2001-01-01}}",
            "keys: {key5: {" + Key + ", description: " + new string('x', 257) + "}}",
            "users: ['a b']",
            "groups: ['a/b']",
            "groups: {'cn=a,,': {policies: readonly}}",
            "policies: {wrong: {Statement: [{Effect: Perhaps}]}}",
            "users: [twin]\nroles: {twin: {trust: " + Trust + "}}",
            "buckets: [a..b]",
            "buckets: [192.168.0.1]",
            "buckets: {bucket1: {tags: {a: " + new string('x', 257) + "}}}",
            "buckets: {bucket2: {objectLock: {mode: governance, days: 0}}}",
            "buckets: {bucket3: {policy: {Statement: [{Effect: Allow}]}}}",
            "buckets: {bucket4: {metadataTables: {journalDays: 1}}}",
            "buckets: {bucket5: {seed: {folder: files, prefix: " + new string('x', 1024) + "}}}",
        ];
        foreach (string file in files)
        {
            IReadOnlyList<Change> plan = await _provisioner.PlanAsync(Parse(file), prunes: false, default);
            Exception? found = await Record.ExceptionAsync(() => _provisioner.TryCheckAsync(plan, default));
            Assert.True(found is ProvisioningException { Problems.Count: 1 }, $"{file}: {found}");
            Assert.Equal(plan.Count, (await _provisioner.PlanAsync(Parse(file), prunes: false, default)).Count);
            await Assert.ThrowsAsync<ProvisioningException>(() => _provisioner.ApplyAsync(plan, default));
        }
    }

    [Fact]
    public async Task The_report_of_a_run_omits_what_a_later_step_has_ended()
    {
        await ApplyAsync("""
            users: {app: {policies: readwrite}}
            keys: {one: &key {user: app, secret: {env: SECRET}}, two: *key, kept: *key}
            buckets: {open: {anonymous: download}}
            """);
        RevocationReport total = new([], []);
        using Provisioner reporting = new(OptionsOf(_server), report => total = total.Then(report));
        Declaration less = Parse("users: {app: {policies: []}}\nkeys: {kept: {user: app}}\nbuckets: [open]");

        await reporting.ApplyAsync(await reporting.PlanAsync(less, prunes: true, default), default);

        Assert.Equal(["app", "open", "one", "two"], total.Ended.Select(entry => entry.Name));
        Assert.Equal(["kept"], total.Remaining.Select(entry => entry.Name));
    }

    [Fact]
    public async Task A_seed_file_does_not_replace_an_object_that_is_written_at_the_same_time()
    {
        _onOpen = WriteFirst;
        await ApplyAsync("buckets: {race: {anonymous: download, seed: files}}");
        Assert.Equal("client", await ReadAnonymouslyAsync("race/a.txt"));
    }

    [Fact]
    public async Task Retrying_a_refused_bucket_does_not_undo_what_was_changed_in_the_meantime()
    {
        Dictionary<string, ItemState> journal = [];
        const string Unknown = "notifications: {queueArn: 'arn:minio:sqs::no:webhook', events: 's3:ObjectCreated:*'}";
        await Assert.ThrowsAsync<ProvisioningException>(
            () => TryInitializeAsync("buckets: {abc: {versioning: suspended, " + Unknown + "}}", journal));
        await ApplyAsync("buckets: {abc: {versioning: enabled}}");

        await TryInitializeAsync("buckets: {abc: {versioning: suspended, quota: 1GiB}}", journal);

        Assert.Empty(await ApplyAsync("buckets: {abc: {versioning: enabled, quota: 1GiB}}"));
    }

    [Fact]
    public async Task Initialization_leaves_existing_items_alone_even_after_their_removal()
    {
        await ApplyAsync("buckets: [old]\nusers: [app]");
        string before = await _provisioner.ExportAsync(default);
        const string Yaml = "buckets: {old: {anonymous: public}}\nusers: {app: {policies: readwrite}}";
        Dictionary<string, ItemState> journal = [];
        await TryInitializeAsync(Yaml, journal);
        Assert.Equal(before, await _provisioner.ExportAsync(default));

        await _admin.RemoveUserAsync("app", default);
        await TryInitializeAsync(Yaml, journal);
        Assert.Empty(await _admin.ListUsersAsync(default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_crash_at_any_point_the_work_is_completed_and_a_removed_key_stays_removed(bool removesKey)
    {
        int point = 0;
        for (bool isComplete = false; !isComplete; point++)
        {
            string name = $"item-{point}";
            string yaml = """
                users: {NAME: {policies: readwrite}}
                keys: {NAME: {user: NAME, secret: {env: SECRET}}}
                buckets: {NAME: {versioning: enabled, anonymous: download, seed: files}}
                """.Replace("NAME", name, StringComparison.Ordinal);
            Dictionary<string, ItemState> journal = [];
            isComplete = await TryInitializeAsync(yaml, journal, point);
            bool isRemoved = removesKey && await CanSignAsync(name, Secret);
            await (isRemoved ? _admin.RemoveKeyAsync(name, default) : Task.CompletedTask);

            Assert.True(await TryInitializeAsync(yaml, journal));
            IReadOnlyList<Change> left = await _provisioner.PlanAsync(Parse(yaml), prunes: false, default);
            Assert.Equal(isRemoved ? [$"Create key {name}"] : [], left.Select(change => $"{change.Kind} {change.ItemId}"));
            Assert.Single((await S3.ListVersionsAsync(name)).Versions);
        }

        Assert.Equal(21, point);
    }

    [Fact]
    public async Task A_lease_passes_to_another_node_only_when_it_is_not_renewed()
    {
        SteppedTime time = new();
        InitJournal first = new(_server.Store.Documents, "first", time);
        InitJournal second = new(_server.Store.Documents, "second", time);
        Assert.NotNull(await first.TryAcquireAsync(default));
        await first.RecordAsync("key a", ItemState.Done, default);
        Assert.Null(await second.TryAcquireAsync(default));

        time.Elapsed += InitJournal.LeaseTime;
        await first.RenewAsync(default);
        Assert.Null(await second.TryAcquireAsync(default));

        time.Elapsed += InitJournal.LeaseTime;
        Assert.NotNull(await second.TryAcquireAsync(default));
        await Assert.ThrowsAsync<IOException>(() => first.RecordAsync("key a", ItemState.Claimed, default));
        Assert.Equal(ItemState.Done, (await second.ReadAsync(default)).Items["key a"]);
    }

    [Fact]
    public async Task A_node_is_alive_but_not_ready_until_its_startup_work_is_done()
    {
        ServingState serving = new();
        StartupWork startup = new(serving);
        using HttpClient http = new() { BaseAddress = await _server.StartAsync(new S3Options(), serving) };
        startup.Add(new("First.", RefusesClients: true), async _ => Assert.Equal("200 503 503 503", await ProbeAsync()));
        startup.Add(new("Second."), async _ => Assert.Equal("200 503 503 403", await ProbeAsync()));
        using AdminClient admin = new(OptionsOf(_server) with { Endpoint = http.BaseAddress });
        Assert.Contains(new ReadinessReason("starting", true, "First."), (await admin.GetReadinessAsync(default)).Reasons);

        Assert.True(await startup.TryRunAsync(default));
        Assert.Equal("200 200 200 403", await ProbeAsync());

        async Task<string> ProbeAsync()
        {
            string[] paths = ["/health/live", "/health/ready", "/minio/health/cluster", "/"];
            return string.Join(' ', await Task.WhenAll(paths.Select(async path => (int)(await http.GetAsync(path)).StatusCode)));
        }
    }

    [Fact]
    public async Task Clients_wait_for_their_admission_but_probes_do_not()
    {
        TaskCompletionSource admission = new();
        ServingState serving = new() { Admission = admission.Task };
        using HttpClient http = new() { BaseAddress = await _server.StartAsync(new S3Options(), serving) };
        Task<HttpResponseMessage> early = http.GetAsync("/");
        for (int probe = 0; probe < 100; probe++)
        {
            Assert.Equal("ok", await http.GetStringAsync("/health/live"));
        }

        Assert.False(early.IsCompleted);
        admission.SetResult();
        Assert.Equal(403, (int)(await early).StatusCode);
    }

    [Fact]
    public async Task A_requested_restart_interrupts_the_startup_work()
    {
        ServingState serving = new();
        StartupWork startup = new(serving);
        startup.Add(new("Waiting."), stop => new TaskCompletionSource().Task.WaitAsync(stop));
        Task<bool> running = startup.TryRunAsync(default);

        serving.RequestRestart();

        Assert.False(await running);
        Assert.NotNull(serving.Startup);
    }

    [Fact]
    public async Task The_own_credential_of_a_node_works_only_inside_its_process_and_no_other_works_there()
    {
        S3ClientOptions own = _server.OwnApi;
        Assert.True(await CanSignAsync(own));
        Assert.False(await CanSignAsync(own.AccessKey, own.SecretKey));
        Assert.False(await CanSignAsync(own with { SecretKey = S3Server.SecretKey }));
    }

    [Fact]
    public async Task Limits_of_a_key_are_applied_exported_and_removed()
    {
        const string Limited = "keys: {job: {root: true, secret: {env: SECRET}, requests: 1, bandwidth: 2MiB, storage: 1GiB}}";
        using AdminClient admin = new(OptionsOf(_server));
        await ApplyAsync(Limited);
        Assert.Equal(
            new("000000000000", 1, 2 << 20, 1 << 30) { AccessKey = "job" }, Assert.Single(await admin.ListLimitsAsync(default)));

        // Comparing the secret a second time exceeds the rate.
        Assert.Empty(await ApplyAsync(Limited) + await ApplyAsync(Limited));
        Assert.Matches("requests: 1\\s+bandwidth: .?2MiB.?\\s+storage: .?1GiB", await _provisioner.ExportAsync(default));
        Assert.Empty(await ApplyAsync("keys: {job: {root: true}}"));
        await ApplyAsync("keys: {job: {root: true, requests: none, bandwidth: none, storage: none}}");
        Assert.Empty(await admin.ListLimitsAsync(default));
    }

    private static S3ClientOptions OptionsOf(S3Server server) =>
        new() { Endpoint = server.Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static async Task<bool> CanSignAsync(S3ClientOptions options)
    {
        using S3Client client = new(options);
        Exception? failure = await Record.ExceptionAsync(() => client.ListBucketsAsync(default));
        Assert.True(failure is null or S3Exception { Status: HttpStatusCode.Forbidden }, failure?.ToString());
        return failure is null;
    }

    private Task<bool> CanSignAsync(string key, string secret) =>
        CanSignAsync(OptionsOf(_server) with { AccessKey = key, SecretKey = secret });

    private void WriteFirst() => S3.PutObjectAsync(new() { BucketName = "race", Key = "a.txt", ContentBody = "client" }).Wait();

    private Declaration Parse(string yaml) => Declaration.Parse(
        yaml, "store.yaml", new(name => name == "SECRET" ? Secret : null, _ => Secret + "\r\n", _ => [new("a.txt", 4, null, OpenSeed)]));

    private MemoryStream OpenSeed()
    {
        _onOpen?.Invoke();
        return new MemoryStream(Encoding.UTF8.GetBytes("seed"));
    }

    /// <returns>The lines of the diff, joined by bars.</returns>
    private async Task<string> ApplyAsync(string yaml, bool prunes = false)
    {
        IReadOnlyList<Change> changes = await _provisioner.PlanAsync(Parse(yaml), prunes, default);
        Assert.True(await _provisioner.TryCheckAsync(changes, default));
        await _provisioner.ApplyAsync(changes, default);
        return string.Join('|', changes.SelectMany(change => change.Diff.Prepend($"{change.Kind} {change.ItemId}")));
    }

    /// <summary>There is one crash point before each write to the journal, and one after it.</summary>
    private async Task<bool> TryInitializeAsync(string yaml, Dictionary<string, ItemState> journal, int crashPoint = -1)
    {
        using Provisioner provisioner = new(_server.OwnApi);
        try
        {
            await provisioner.InitializeAsync(Parse(yaml), journal, RecordAsync, default);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        Task RecordAsync(string id, ItemState state)
        {
            journal[id] = crashPoint-- == 0 ? throw new OperationCanceledException() : state;
            return crashPoint-- == 0 ? throw new OperationCanceledException() : Task.CompletedTask;
        }
    }

    private async Task<string> ReadAnonymouslyAsync(string path)
    {
        using HttpClient http = new();
        return await http.GetStringAsync(new Uri(_server.Address, path));
    }

    private sealed class SteppedTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
