using System.Security.Cryptography;
using System.Text;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>The commands that copy do not take a date, an ETag or a record for more than it proves.</summary>
public sealed class VersionEvidenceTests : IAsyncLifetime
{
    private const string Bucket = "photos";
    private const int PartBytes = 5 << 20;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-evidence-").FullName;
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(PartBytes + (2 << 20));
    private SmallStore _source = null!;
    private SmallStore _target = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _source = await SmallStore.StartInMemoryAsync();
        _target = await SmallStore.StartAsync(_folder);
        await _source.Client.CreateBucketAsync(Bucket, Token);
        await _target.Client.CreateBucketAsync(Bucket, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Sync_replaces_a_multipart_object_by_one_of_equal_size_with_an_old_date()
    {
        await UploadAsync(_target, new byte[_content.Length]);
        await ImportAsync(S3Client.ComputeETag(_content));

        Assert.Equal(1, await SyncAsync(SyncRule.TimesThenContent));
        Assert.Equal(_content, await ReadAsync(_target.Client, Bucket));

        await UploadAsync(_target, _content);
        Assert.Equal(0, await SyncAsync(SyncRule.TimesThenContent));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Sync_with_checksum_writes_an_unreadable_copy_again(bool hasSameETag)
    {
        await _source.Client.PutObjectAsync(Bucket, "key", _content, Token);
        if (hasSameETag)
        {
            await _target.Client.PutObjectAsync(Bucket, "key", _content, Token);
        }
        else
        {
            await UploadAsync(_target, _content);
        }

        await LoseLargestShardAsync();

        Assert.Equal(1, await SyncAsync(SyncRule.Content));
        Assert.Equal(_content, await ReadAsync(_target.Client, Bucket));
        Assert.Equal(0, await SyncAsync(SyncRule.Content));
    }

    [Fact]
    public async Task A_migration_writes_a_copy_again_that_has_lost_a_part()
    {
        await UploadAsync(_source, _content);
        Assert.True((await MigrateAsync()).IsComplete);
        await LoseLargestShardAsync();

        Assert.True(await MigrateAsync() is { IsComplete: true, UpdatedVersions: 1 });
        Assert.Equal(_content, await ReadAsync(_target.Client, Bucket));
    }

    [Fact]
    public async Task A_copy_keeps_its_place_when_the_source_deletes_a_version_of_the_same_date()
    {
        S3Request enable = new(HttpMethod.Put, Bucket) { Body = Encoding.UTF8.GetBytes(BucketSettingTable.EnabledVersioning) };
        using HttpResponseMessage enabled = await _source.Client.SendRequestAsync(enable.With("versioning", ""), Token);
        string[] ids = [.. Enumerable.Range(1, 4).Select(number => $"00000000-0000-4000-8000-00000000000{number}")];
        foreach ((int index, string id) in ids.Index())
        {
            byte[] content = id == ids[^1] ? _content : [(byte)index];
            await ImportAsync(S3Client.ComputeETag(content), id, $"2020-01-01T00:00:00.000{index}Z", content);
        }

        Assert.True((await MigrateAsync()).IsComplete);
        await LoseLargestShardAsync();

        // With two versions gone, the newest one would get a date before that of its predecessor, whatever their IDs.
        foreach (string id in ids[..2])
        {
            using HttpResponseMessage deleted =
                await _source.Client.SendRequestAsync(new S3Request(HttpMethod.Delete, Bucket, "key").With("versionId", id), Token);
        }

        Assert.True(await MigrateAsync() is { IsComplete: true, UpdatedVersions: 1, DeletedVersions: 2 });
        Assert.Equal(_content, await ReadAsync(_target.Client, Bucket));
    }

    [Fact]
    public async Task An_object_whose_foreign_ETag_is_no_digest_can_be_copied()
    {
        await ImportAsync(new string('a', 32));
        await _source.Client.CreateBucketAsync("near", Token);

        await _source.Client.CopyObjectAsync((Bucket, "key"), ("near", "key"), new Dictionary<string, string>(), Token);
        Assert.Equal(1, await SyncAsync(SyncRule.TimesThenContent));

        Assert.Equal(_content, await ReadAsync(_source.Client, "near"));
        Assert.Equal(_content, await ReadAsync(_target.Client, Bucket));
    }

    [Fact]
    public async Task Metadata_at_the_limit_can_be_copied_although_its_encoded_form_is_longer()
    {
        await _source.Client.PutObjectAsync(Bucket, "key", new byte[1], [new("x-amz-meta-a", new string('\u00e9', 1023))], Token);

        Assert.Equal(1, await SyncAsync(SyncRule.TimesThenContent));

        Assert.Equal(
            (await _source.Client.DescribeObjectAsync(Bucket, "key", Token))!.Metadata,
            (await _target.Client.DescribeObjectAsync(Bucket, "key", Token))!.Metadata);
    }

    private static async Task<byte[]> ReadAsync(S3Client client, string bucket)
    {
        using S3Object found = await client.GetObjectAsync(bucket, "key", range: null, Token);
        using MemoryStream content = new();
        await found.Content.CopyToAsync(content, Token);
        return content.ToArray();
    }

    private static Task UploadAsync(SmallStore store, byte[] content)
    {
        ReadOnlyMemory<byte>[] parts = [content.AsMemory(0, PartBytes), content.AsMemory(PartBytes)];
        return new Transfer(store.Client, Bucket).SendAsync("key", [], content.Length, parts.ToAsyncEnumerable(), Token);
    }

    /// <summary>Writes the source's object as a migration does, with an old date and a given ETag.</summary>
    private Task ImportAsync(string eTag) => ImportAsync(eTag, "null", "2020-01-01T00:00:00Z", _content);

    private async Task ImportAsync(string eTag, string id, string date, byte[] content)
    {
        S3Request request = new S3Request(HttpMethod.Put, Bucket, "key") { Body = content }.With("versionId", id).WithHeaders(
        [
            new("x-minio-source-replication-request", "true"),
            new("x-minio-source-mtime", date),
            new("x-minio-source-etag", eTag),
        ]);
        using HttpResponseMessage response = await _source.Client.SendRequestAsync(request, Token);
    }

    private async Task LoseLargestShardAsync()
    {
        await _target.DisposeAsync();
        new DirectoryInfo($"{_folder}/drive/shards").EnumerateFiles("*", SearchOption.AllDirectories).MaxBy(file => file.Length)!.Delete();
        _target = await SmallStore.StartAsync(_folder);
    }

    /// <returns>The number of objects that were copied.</returns>
    private async Task<long> SyncAsync(SyncRule rule)
    {
        using StringWriter errors = new();
        using S3Client impatient = new(_target.Options with { MaxAttempts = 1 });
        TransferOptions options = new();
        TransferReport report = new("sync", TextWriter.Null, errors);
        using BucketTree source = new(new S3Location(_source.Client, Bucket, ""), "", options, report);
        using BucketTree target = new(new S3Location(impatient, Bucket, ""), "", options, report);
        await new TreeSync(source, target, options, report) { Rule = rule }.RunAsync(Token);
        Assert.True(report.Failures == 0, errors.ToString());
        return report.Results;
    }

    private async Task<MigrationReport> MigrateAsync()
    {
        MigrationOptions options = new() { RetryDelay = TimeSpan.Zero };
        using S3Source source = new(_source.Options, options);
        return await Migrator.RunAsync(source, _target.Options, options, new SilentMigration(), Token);
    }
}
