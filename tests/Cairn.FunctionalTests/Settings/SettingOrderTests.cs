using System.Collections.Concurrent;
using System.IO.Compression;
using Cairn.Client.Admin;
using Cairn.Client.Settings;
using Cairn.Migration.Adaptation;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Settings;
using Xunit;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.FunctionalTests.Settings;

/// <summary>Settings arrive in any combination, and anonymous users never get more than at the source.</summary>
/// <remarks>Replication needs credentials that no copy has, so the random buckets do not have it.</remarks>
[Trait("suite", "sim")]
public sealed class SettingOrderTests(SettingStores stores) : IClassFixture<SettingStores>
{
    private const int Seeds = 12;
    private const string Tags = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>";
    private const string Expiry = "<LifecycleConfiguration><Rule><ID>a</ID><Status>Enabled</Status>"
        + "<Filter><Prefix> </Prefix></Filter><Expiration><Days>7000</Days></Expiration></Rule>"
        + "</LifecycleConfiguration>";

    private static readonly (string Name, string Document)[] Independent =
    [
        (BucketSettingTable.Encryption, "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
            + "</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"),
        (Tagging, Tags),
        (Cors, "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod>"
            + "</CORSRule></CORSConfiguration>"),
        (Quota, "1"),
        (BucketSettingTable.Lifecycle, Expiry),
        (Notification, "<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::primary:webhook</Queue>"
            + "<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>"),
        (MetadataTables, "<MetadataConfiguration><Days>9</Days></MetadataConfiguration>"),
        (Website, "<WebsiteConfiguration><IndexDocument><Suffix>i</Suffix></IndexDocument></WebsiteConfiguration>"),
    ];

    private static readonly string[] DeniedActions = ["s3:Put*", "s3:PutObject", "s3:PutBucketAcl", "s3:PutLife*"];

    private SettingStore Source => stores.Source;

    private SettingStore Target => stores.Target;

    [Theory]
    [InlineData("apply")]
    [InlineData("migrate")]
    [InlineData("restore")]
    public async Task Random_settings_arrive_or_are_named_even_after_a_run_that_failed_halfway(string command)
    {
        Func<string, Task<string[]>> copy = command switch
        {
            "apply" => stores.ExportAndApplyAsync,
            "migrate" => bucket => stores.MigrateAsync(bucket),
            _ => stores.RestoreAsync,
        };
        for (int seed = 0; seed < Seeds; seed++)
        {
            Random random = new(seed);
            string bucket = await stores.CreateAsync();
            await ConfigureAsync(bucket, random);
            string[] allowed = await Source.ListPublicAsync(bucket);
            ConcurrentQueue<string> leaks = [];
            int writesLeft = seed % 2 == 0 ? int.MaxValue : random.Next(3, 16);
            Target.Refuse = async request =>
            {
                if (request.Method is "GET" or "HEAD")
                {
                    return 0;
                }

                Array.ForEach([.. (await Target.ListPublicAsync(bucket)).Except(allowed)], leaks.Enqueue);
                return Interlocked.Decrement(ref writesLeft) < 0 ? 409 : 0;
            };

            string[] first = await copy(bucket);
            Assert.True(writesLeft >= 0 || first.Length > 0, $"Seed {seed}: a failure was not named.");
            writesLeft = int.MaxValue;
            string[] named = await copy(bucket);

            bool lacksAcl = command == "migrate" && await Source.FindAsync(bucket, Acl) is not null;
            Assert.Equal($"{seed}: {(lacksAcl ? Acl : "")}", $"{seed}: {string.Join('\n', named)}");
            Assert.Empty(leaks.Concat((await Target.ListPublicAsync(bucket)).Except(allowed)));

            // A migration reads only MinIO's quotas, and says so in a note.
            string[] skipped = command == "migrate" ? [Acl, Quota] : [];
            foreach (string name in Supported.Select(kind => kind.Name).Except(skipped))
            {
                Assert.Equal(
                    (seed, await Source.FindAsync(bucket, name)), (seed, await Target.FindAsync(bucket, name)));
            }

            int objects = (await Target.S3.ListObjectsAsync(bucket, new(), default)).Objects.Count;
            Assert.Equal(command == "apply" ? 0 : 2, objects);

            // The journals would keep both stores busy during the remaining seeds.
            foreach (SettingStore store in new[] { Source, Target })
            {
                await store.PutAsync(bucket, MetadataTables, null);
            }
        }
    }

    [Fact]
    public async Task A_policy_that_denies_all_writes_does_not_stop_later_migrations()
    {
        string bucket = await stores.CreateAsync();
        string policy = Describe(bucket, Deny("s3:Put*"), Deny("s3:Replicate*"));
        await Source.PutAsync(bucket, BucketSettingTable.Lifecycle, Expiry);
        await Source.PutAsync(bucket, Policy, policy);
        Assert.Equal([BucketSettingTable.Lifecycle, Policy], await stores.MigrateAsync(bucket, RuleActivation.Never));
        Assert.True(PolicyStatements.HasDeny(await Target.FindAsync(bucket, Policy)));

        foreach (string key in new[] { "second", "third" })
        {
            await Source.PutAsync(bucket, Policy, null);
            await Source.Server.Raw.PutAsync($"/{bucket}/{key}", key);
            await Source.PutAsync(bucket, Policy, policy);
            Assert.Empty(await stores.MigrateAsync(bucket));
            Assert.Equal(key, (await Target.Server.Raw.GetAsync($"/{bucket}/{key}")).Text);
            Assert.Equal(policy, await Target.FindAsync(bucket, Policy));
        }
    }

    [Fact]
    public async Task A_server_without_public_access_blocks_gets_the_objects_and_only_the_denials()
    {
        string bucket = await stores.CreateAsync();
        await Source.PutAsync(bucket, Policy, Describe(bucket, Allow(), Deny("s3:DeleteObject")));
        await Source.PutAsync(bucket, PublicAccessBlock, BlockFlags.Strictest);
        Target.Refuse = request =>
            Task.FromResult(request.Query.Keys.Intersect([Ownership, PublicAccessBlock]).Any() ? 501 : 0);

        Assert.Equal(
            [$"FAILED   setting {PublicAccessBlock}", $"FAILED   setting {Policy}"],
            (await stores.RestoreAsync(bucket)).Select(line => line.Split(':')[0]));
        Assert.Equal("open", (await Target.Server.Raw.GetAsync($"/{bucket}/open")).Text);
        Assert.Equal(Describe(bucket, Deny("s3:DeleteObject")), await Target.FindAsync(bucket, Policy));
    }

    [Fact]
    public async Task A_public_policy_is_withheld_if_the_source_hides_its_block_or_only_the_target_has_one()
    {
        string bucket = await stores.CreateAsync();
        await Source.PutAsync(bucket, Policy, Describe(bucket, Allow()));
        Source.Refuse = request => Task.FromResult(request.Query.ContainsKey(PublicAccessBlock) ? 403 : 0);
        Assert.Equal([PublicAccessBlock, Policy], await stores.MigrateAsync(bucket));

        Source.Refuse = null;
        await Target.PutAsync(bucket, PublicAccessBlock, Block(blocksPolicy: true, restricts: false));
        Assert.Equal([Policy], await stores.MigrateAsync(bucket));
        Assert.Single(await stores.RestoreAsync(bucket));
        Assert.Empty(await Target.ListPublicAsync(bucket));
    }

    [Fact]
    public async Task A_public_policy_that_denies_its_own_block_keeps_the_restrictions_and_is_named()
    {
        string bucket = await stores.CreateAsync();
        string policy = Describe(bucket, Allow(), Deny("s3:PutBucketPublicAccessBlock"));
        string block = "{blockPublicPolicy: true, restrictPublicBuckets: true}";

        string[] named =
            await stores.ApplyAsync($"buckets: {{{bucket}: {{policy: {policy}, publicAccessBlock: {block}}}}}", false);

        Assert.Contains("lacks BlockPublicPolicy", Assert.Single(named), StringComparison.Ordinal);
        Assert.Equal(policy, await Target.FindAsync(bucket, Policy));
        Assert.True(SettingXml.Has(await Target.FindAsync(bucket, PublicAccessBlock), "RestrictPublicBuckets", "true"));
    }

    [Fact]
    public async Task Pruning_removes_a_block_after_its_policy_and_keeps_the_journal()
    {
        string bucket = await stores.CreateAsync();
        const string Fields =
            "anonymous: download, publicAccessBlock: {restrictPublicBuckets: true}, metadataTables: {}";
        Assert.Empty(await stores.ApplyAsync($"buckets: {{{bucket}: {{{Fields}}}}}", prunes: false));
        Target.Refuse = async _ => (await Target.ListPublicAsync(bucket)).Length > 0 ? 409 : 0;

        Assert.Empty(await stores.ApplyAsync($"buckets: [{bucket}]", prunes: true));
        Assert.Null(await Target.FindAsync(bucket, PublicAccessBlock));
        Assert.True(SettingXml.Has(await Target.FindAsync(bucket, MetadataTables), "ConfigurationState", "ENABLED"));

        Assert.Empty(await stores.ApplyAsync($"buckets: {{{bucket}: {{metadataTables: none}}}}", prunes: false));
        Assert.Null(await Target.FindAsync(bucket, MetadataTables));
    }

    [Fact]
    public async Task Events_that_only_aws_has_cost_no_other_rule()
    {
        string bucket = await stores.CreateAsync();
        await Target.S3.CreateBucketAsync(bucket, default);
        string own = Independent.Single(setting => setting.Name == Notification).Document;
        await Source.PutAsync(bucket, Notification, own);
        string foreign = own
            .Replace("<Event>", "<Event>s3:ObjectRestore:*</Event><Event>", StringComparison.Ordinal)
            .Insert(
                "<NotificationConfiguration>".Length,
                "<EventBridgeConfiguration/><QueueConfiguration><Queue>arn:aws:sqs:us-east-1:111122223333:jobs</Queue>"
                    + "<Event>s3:ObjectCreated:*</Event></QueueConfiguration>");
        SettingAdapter adapter = new(bucket, (name, document, _) => Target.PutAsync(bucket, name, document));

        await adapter.PutAsync(Notification, foreign, default);

        Assert.Equal(await Source.FindAsync(bucket, Notification), await Target.FindAsync(bucket, Notification));
        Assert.Equal(3, adapter.GetNotes(Notification).Count());
    }

    [Fact]
    public async Task An_import_writes_the_policy_last_and_leaves_existing_settings_alone()
    {
        string bucket = await stores.CreateAsync();
        string path = Path.GetTempFileName();
        await using (ZipArchive zip = new(File.Create(path), ZipArchiveMode.Create))
        {
            (string, string)[] files =
            [
                ("policy.json", Describe(bucket, Deny("s3:Put*"))), ("lifecycle.xml", Expiry), ("tagging.xml", Tags),
                ("cors.xml", Independent[2].Document), ("bucket-encryption.xml", Independent[0].Document),
                ("quota.json", """{"size":5,"rate":9}"""), ("other.json", "[1]"),
            ];
            foreach ((string name, string content) in files)
            {
                await using StreamWriter writer = new(await zip.CreateEntry($"{bucket}/{name}").OpenAsync());
                await writer.WriteAsync(content);
            }
        }

        ExportedFiles export = ExportedFiles.Read(path);
        File.Delete(path);
        using AdminClient admin = new(Target.Watched);
        foreach (int imported in new[] { 5, 0 })
        {
            List<(ImportOutcome Outcome, string Item)> lines = [];
            ImportReport report = new((outcome, item, _) => lines.Add((outcome, item)));
            await new BucketImport(Target.S3, admin, report).RunAsync(export, default);
            lines.RemoveAll(line => line.Item == $"bucket {bucket}");
            Assert.Equal((imported, 2), (lines.Count(line => line.Outcome == ImportOutcome.Imported), report.Refused));
        }

        Assert.Equal("5", await Target.FindAsync(bucket, Quota));
    }

    private static string Allow() => Statement("Allow", "s3:GetObject", "\"@/*\"");

    private static string Deny(string action) => Statement("Deny", action, "\"@\",\"@/*\"");

    private static string Statement(string effect, string action, string resources) =>
        $$"""{"Effect":"{{effect}}","Principal":"*","Action":"{{action}}","Resource":[{{resources}}]}""";

    private static string Describe(string bucket, params string[] statements) =>
        $$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', statements)}}]}"""
            .Replace("@", $"arn:aws:s3:::{bucket}", StringComparison.Ordinal);

    private static string Block(bool blocksPolicy, bool restricts, bool blocksAcls = false, bool ignores = false) =>
        $"<PublicAccessBlockConfiguration><BlockPublicAcls>{blocksAcls}</BlockPublicAcls>"
        + $"<IgnorePublicAcls>{ignores}</IgnorePublicAcls><BlockPublicPolicy>{blocksPolicy}</BlockPublicPolicy>"
        + $"<RestrictPublicBuckets>{restricts}</RestrictPublicBuckets></PublicAccessBlockConfiguration>";

    /// <summary>Gives a bucket random settings, in an order that does not come from the table.</summary>
    private async Task ConfigureAsync(string bucket, Random random)
    {
        bool Flip() => random.Next(2) == 0;
        int versioning = random.Next(4);
        if (versioning > 0)
        {
            string status = versioning == 1 ? "Suspended" : "Enabled";
            await Source.PutAsync(
                bucket, Versioning, EnabledVersioning.Replace("Enabled", status, StringComparison.Ordinal));
        }

        if (versioning == 3)
        {
            const string Rule =
                "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>";
            await Source.PutAsync(bucket, ObjectLock, EnabledLock.Insert(EnabledLock.LastIndexOf('<'), Rule));
        }

        foreach ((string name, string document) in Independent.Where(_ => Flip()))
        {
            await Source.PutAsync(bucket, name, document);
        }

        if (Flip())
        {
            await Source.Server.SetOwnershipAsync(bucket, "ObjectWriter");
            await Source.Server.Client.PutBucketAclAsync(new() { BucketName = bucket, ACL = "public-read" });
        }

        // Each of the policy and the block can reject the other, so whichever would be rejected comes first.
        string denied = DeniedActions[random.Next(DeniedActions.Length)];
        bool isPublic = Flip();
        bool blocksPolicy = Flip() && !(isPublic && denied == "s3:Put*");
        List<string> statements = [Deny(denied)];
        statements.AddRange(isPublic ? [Allow()] : []);
        statements.AddRange(Flip() ? [DenyAnonymous()] : []);
        string block = Block(blocksPolicy, restricts: Flip(), blocksAcls: Flip(), ignores: random.Next(4) == 0);
        (string, string)[] access = [(PublicAccessBlock, block), (Policy, Describe(bucket, [.. statements]))];
        foreach ((string name, string document) in isPublic && blocksPolicy ? Enumerable.Reverse(access) : access)
        {
            if (random.Next(8) > 0)
            {
                await Source.PutAsync(bucket, name, document);
            }
        }

        static string DenyAnonymous() => Statement("Deny", "s3:*", "\"@\",\"@/secret\"")[..^1]
            + ""","Condition":{"StringEquals":{"aws:PrincipalType":"Anonymous"}}}""";
    }
}
