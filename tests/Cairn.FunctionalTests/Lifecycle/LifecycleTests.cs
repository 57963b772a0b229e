using System.Globalization;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Lifecycle;

/// <summary>AWS's client sets rules on a store whose days are short, and sees what goes.</summary>
public sealed class LifecycleTests(S3Server server)
{
    private const string Minimum = "x-amz-transition-default-minimum-object-size";

    [Fact]
    public async Task Rules_are_set_read_and_removed()
    {
        string bucket = await server.NewBucketAsync();
        Assert.Equal("NoSuchLifecycleConfiguration", (await server.Raw.GetAsync($"/{bucket}", "lifecycle")).Code);
        await SetAsync(bucket, new LifecycleRule
        {
            Id = "all of it",
            Status = LifecycleRuleStatus.Enabled,
            Filter = new LifecycleFilter
            {
                LifecycleFilterPredicate = new LifecycleAndOperator
                {
                    Operands =
                    [
                        new LifecyclePrefixPredicate { Prefix = "a/" },
                        new LifecycleTagPredicate { Tag = new Tag { Key = "k", Value = "v" } },
                        new LifecycleObjectSizeGreaterThanPredicate { ObjectSizeGreaterThan = 5 },
                    ],
                },
            },
            Expiration = new LifecycleRuleExpiration { Days = 30 },
            NoncurrentVersionExpiration = new LifecycleRuleNoncurrentVersionExpiration { NoncurrentDays = 3, NewerNoncurrentVersions = 2 },
        });
        LifecycleRule rule = Assert.Single((await server.Client.GetLifecycleConfigurationAsync(bucket)).Configuration.Rules);
        Assert.Equal(("all of it", 30, 3, 2), (
            rule.Id, rule.Expiration.Days, rule.NoncurrentVersionExpiration.NoncurrentDays,
            rule.NoncurrentVersionExpiration.NewerNoncurrentVersions));
        Assert.Equal(3, Assert.IsType<LifecycleAndOperator>(rule.Filter.LifecycleFilterPredicate).Operands.Count);
        Assert.Equal("all_storage_classes_128K", (await server.Raw.GetAsync($"/{bucket}", "lifecycle")).Header(Minimum));

        await server.Client.DeleteLifecycleConfigurationAsync(bucket);
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}", "lifecycle")).Status);
    }

    [Fact]
    public async Task Answers_say_when_an_object_expires_and_by_which_rule()
    {
        // The node's own days last two seconds, and these responses need real ones.
        RawS3 raw = new(await server.StartAsync(new S3Options()), server.Signer);
        string bucket = await server.NewBucketAsync();
        await raw.PutAsync($"/{bucket}/before", "x");
        await SetAsync(
            bucket,
            Rule("a rule \"1\"", "", new LifecycleRuleExpiration { Days = 3_000 }),
            Rule("far", "", new LifecycleRuleExpiration { Days = 30_000 }));
        DateTimeOffset start = DateTimeOffset.UtcNow;
        RawResponse put = await raw.PutAsync($"/{bucket}/k", "x");
        string Expected(DateTimeOffset made) => string.Create(
            CultureInfo.InvariantCulture, $"expiry-date=\"{made.UtcDateTime.Date.AddDays(3_001):R}\", rule-id=\"a%20rule%20%221%22\"");
        Assert.Contains(put.Header("x-amz-expiration"), (string[])[Expected(start), Expected(DateTimeOffset.UtcNow)]);
        string expiry = put.Header("x-amz-expiration")!;
        Assert.Equal(expiry, (await raw.GetAsync($"/{bucket}/k")).Header("x-amz-expiration"));
        Assert.Equal(expiry, (await raw.SendAsync(new RawRequest("HEAD", $"/{bucket}/before"))).Header("x-amz-expiration"));
        RawResponse copied = await raw.PutAsync($"/{bucket}/l", "", ("x-amz-copy-source", $"/{bucket}/k"));
        Assert.Equal(expiry, copied.Header("x-amz-expiration"));

        string other = await server.NewBucketAsync();
        Assert.Null((await raw.PutAsync($"/{other}/k", "x")).Header("x-amz-expiration"));
    }

    [Fact]
    public async Task Objects_versions_markers_and_uploads_go_and_the_rest_stays()
    {
        string bucket = await server.NewBucketAsync();
        await server.Client.PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = bucket,
            VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
        });
        foreach (string key in (string[])["old/a", "old/a", "kept/a", "kept/a"])
        {
            await server.Raw.PutAsync($"/{bucket}/{key}", "text");
        }

        await server.Client.DeleteObjectAsync(bucket, "marker");
        await server.Client.InitiateMultipartUploadAsync(bucket, "upload");
        LifecycleRule replaced = Rule("replaced", "old/", null);
        replaced.NoncurrentVersionExpiration = new LifecycleRuleNoncurrentVersionExpiration { NoncurrentDays = 1 };
        LifecycleRule uploads = Rule("uploads", "", new LifecycleRuleExpiration { ExpiredObjectDeleteMarker = true });
        uploads.AbortIncompleteMultipartUpload = new LifecycleRuleAbortIncompleteMultipartUpload { DaysAfterInitiation = 1 };
        await SetAsync(bucket, replaced, uploads);

        await AwaitAsync(async () =>
            (await server.Client.ListMultipartUploadsAsync(bucket)).MultipartUploads is null or { Count: 0 }
            && (await server.Client.ListVersionsAsync(bucket)).Versions.Count == 3);
        ListVersionsResponse left = await server.Client.ListVersionsAsync(bucket);
        Assert.Equal(["kept/a True", "kept/a False", "old/a True"], left.Versions.Select(version => $"{version.Key} {version.IsLatest}"));

        // Without versioning the object itself goes.
        string plain = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{plain}/old", "text");
        await server.Raw.PutAsync($"/{plain}/kept", "text");
        await SetAsync(plain, Rule("r", "old", new LifecycleRuleExpiration { Days = 1 }));
        await AwaitAsync(async () => (await server.Raw.GetAsync($"/{plain}/old")).Status == 404);
        Assert.Equal(200, (await server.Raw.GetAsync($"/{plain}/kept")).Status);
    }

    [Fact]
    public async Task Administrators_see_what_would_go()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/new", "text");
        await SetAsync(bucket, Rule("r", "old/", new LifecycleRuleExpiration { Date = DateTime.UnixEpoch }));

        // Days are short here: when one ends before the answer, the object has gone, and is put again.
        JsonElement[] losses = [];
        for (int attempt = 0; losses.Length == 0 && attempt < 10; attempt++)
        {
            await server.Raw.PutAsync($"/{bucket}/old/a%0Ab", "text");
            RawResponse answer = await server.Raw.GetAsync("/cairn/admin/v1/lifecycle/try", $"bucket={bucket}");
            Assert.Equal(200, answer.Status);
            losses = [.. JsonDocument.Parse(answer.Body).RootElement.GetProperty("losses").EnumerateArray()];
        }

        JsonElement loss = Assert.Single(losses);
        Assert.Equal(("r", "old/a\nb", "current", 4), (
            loss.GetProperty("rule").GetString(), loss.GetProperty("key").GetString(), loss.GetProperty("kind").GetString(),
            loss.GetProperty("size").GetInt32()));

        Assert.Equal(400, (await server.Raw.GetAsync("/cairn/admin/v1/lifecycle/try")).Status);
        Assert.Equal(400, (await server.Raw.GetAsync("/cairn/admin/v1/lifecycle/try", $"bucket={bucket}&from=x")).Status);
        Assert.Equal(404, (await server.Raw.GetAsync("/cairn/admin/v1/lifecycle/try", "bucket=no-such-bucket")).Status);
    }

    [Fact]
    public async Task Rules_can_be_tried_before_they_are_set()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/old/a", "text");
        await server.Raw.PutAsync($"/{bucket}/new", "text");

        RawResponse answer = await TryAsync(bucket, "<Expiration><Date>1970-01-01</Date></Expiration>");
        Assert.Equal(200, answer.Status);
        JsonElement loss = Assert.Single(JsonDocument.Parse(answer.Body).RootElement.GetProperty("losses").EnumerateArray().ToArray());
        Assert.Equal(("rule-1", "old/a"), (loss.GetProperty("rule").GetString(), loss.GetProperty("key").GetString()));

        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}", "lifecycle")).Status);
        Assert.Equal(400, (await TryAsync(bucket, "<Expiration><Days>0</Days></Expiration>")).Status);
        Assert.Equal(200, (await server.Raw.GetAsync($"/{bucket}/old/a")).Status);
    }

    [Fact]
    public async Task A_transition_changes_only_the_label_and_is_not_forecast_as_a_loss()
    {
        const string Action = "<Transition><Date>1970-01-01</Date><StorageClass>GLACIER</StorageClass></Transition>";
        RawS3 raw = new(await server.StartAsync(new S3Options { AwsLabels = AwsLabels.All }), server.Signer);
        string bucket = await server.NewBucketAsync();
        string path = $"/{bucket}/old/a";
        await raw.PutAsync(path, "text");
        await raw.PutAsync($"/{bucket}/old/large", new string('x', 128 << 10));
        RawResponse before = await raw.GetAsync(path);
        using JsonDocument forecast = JsonDocument.Parse((await TryAsync(bucket, Action)).Body);
        Assert.Equal(0, forecast.RootElement.GetProperty("losses").GetArrayLength());

        RawRequest rules = new RawRequest("PUT", $"/{bucket}")
        {
            Query = "lifecycle",
            Headers = [(Minimum, "varies_by_storage_class")],
        }.WithText($"<LifecycleConfiguration><Rule><Status>Enabled</Status>{Action}</Rule></LifecycleConfiguration>");
        Assert.Equal("NotImplemented", (await server.Raw.SendAsync(rules)).Code);
        Assert.Equal(200, (await raw.SendAsync(rules)).Status);
        await AwaitAsync(async () => (await raw.GetAsync(path)).Header("x-amz-storage-class") == "GLACIER");
        RawResponse after = await raw.GetAsync(path);
        Assert.Equal(
            ("text", before.Header("ETag"), before.Header("Last-Modified")),
            (after.Text, after.Header("ETag"), after.Header("Last-Modified")));
    }

    private Task<RawResponse> TryAsync(string bucket, string action)
    {
        string rule = $"<Rule><Status>Enabled</Status><Filter><Prefix>old/</Prefix></Filter>{action}</Rule>";
        return server.Raw.SendAsync(new RawRequest("POST", "/cairn/admin/v1/lifecycle/try") { Query = $"bucket={bucket}" }
            .WithText($"<LifecycleConfiguration>{rule}</LifecycleConfiguration>"));
    }

    private static LifecycleRule Rule(string id, string prefix, LifecycleRuleExpiration? expiration) => new()
    {
        Id = id,
        Status = LifecycleRuleStatus.Enabled,
        Filter = new LifecycleFilter { LifecycleFilterPredicate = new LifecyclePrefixPredicate { Prefix = prefix } },
        Expiration = expiration,
    };

    private static async Task AwaitAsync(Func<Task<bool>> holds)
    {
        for (DateTimeOffset end = DateTimeOffset.UtcNow + TimeSpan.FromMinutes(1); !await holds(); await Task.Delay(100))
        {
            Assert.True(DateTimeOffset.UtcNow < end, "The rules were not followed within a minute.");
        }
    }

    private async Task SetAsync(string bucket, params List<LifecycleRule> rules) => await server.Client.PutLifecycleConfigurationAsync(
        new PutLifecycleConfigurationRequest { BucketName = bucket, Configuration = new LifecycleConfiguration { Rules = rules } });
}
