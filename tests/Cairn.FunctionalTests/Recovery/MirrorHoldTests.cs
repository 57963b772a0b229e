using System.Text;
using System.Threading.Channels;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Mirror;
using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A watching mirror keeps the copies of writes that its source has lost.</summary>
public sealed class MirrorHoldTests : IAsyncLifetime
{
    private const string Bucket = "photos";

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-mirror-").FullName;
    private readonly List<SmallStore> _stores = [];
    private SmallStore _source = null!;
    private SmallStore _target = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _source = await StartAsync();
        _target = await StartAsync();
        await _source.Client.CreateBucketAsync(Bucket, Token);
        await _target.Client.CreateBucketAsync(Bucket, Token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (SmallStore store in _stores)
        {
            await store.DisposeAsync();
        }

        Directory.Delete(_folder, recursive: true);
    }

    // All times are seconds. The gap lasts from 10 to 20.
    [Theory]
    [InlineData(5.5, 15.5, true)]
    [InlineData(null, 15.5, true)]
    [InlineData(null, 9.0, true)]
    [InlineData(null, 9.5, false)]
    [InlineData(5.5, 9.5, false)]
    [InlineData(12.5, 11.5, false)]
    [InlineData(25.5, 15.5, false)]
    [InlineData(5.5, 25.5, false)]
    [InlineData(null, 25.5, false)]
    public void Only_a_copy_from_within_the_gap_is_later_than_its_source(double? original, double copied, bool isLater)
    {
        Assert.Equal(isLater, new HistoryGap(At(10), At(20)!.Value).IsCopyLater(At(original), At(copied)!.Value));

        static DateTimeOffset? At(double? seconds) => seconds is null ? null : DateTimeOffset.UnixEpoch.AddSeconds(seconds.Value);
    }

    [Fact]
    public async Task After_a_restore_newer_copies_stay_until_a_client_or_the_operator_decides()
    {
        await PutAsync("old", "changed", "rewritten", "removed", "same");
        await MirrorAsync(holdsBack: false);
        BucketArchive archive = await BackUpAsync("first");
        await PutAsync("newer", "changed", "rewritten", "removed", "added");
        await MirrorAsync(holdsBack: false);
        await RestoreAsync(archive);
        await PutAsync("client", "rewritten");

        using Lines lines = new();
        await WatchAsync(lines, async () =>
        {
            await lines.WaitForAsync("HELD     changed", "HELD     removed", "HELD     added", "copied   rewritten");
            await _source.Client.DeleteObjectAsync(Bucket, "removed", Token);
            await lines.WaitForAsync("removed  removed");
        });

        const string Held = "added=newer changed=newer rewritten=client same=old";
        Assert.Equal(Held, await DescribeTargetAsync());

        // A second restore must not release what the first one has held back.
        await RestoreAsync(await BackUpAsync("second"));
        await MirrorAsync(holdsBack: true, changedKeys: ["changed", "added"]);
        Assert.Equal(Held, await DescribeTargetAsync());

        await MirrorAsync(holdsBack: false);
        Assert.Equal("changed=old rewritten=client same=old", await DescribeTargetAsync());
    }

    [Fact]
    public async Task A_bucket_that_is_created_again_does_not_empty_its_mirror()
    {
        await PutAsync("first", "lost", "rewritten");
        await MirrorAsync(holdsBack: false);
        await _target.Client.PutObjectAsync(Bucket, "foreign", new byte[1], Token);
        await _source.Client.DeleteObjectsAsync(Bucket, ["lost", "rewritten"], Token);
        await _source.Client.DeleteBucketAsync(Bucket, Token);
        await _source.Client.CreateBucketAsync(Bucket, Token);
        await PutAsync("second", "rewritten");

        await MirrorAsync(holdsBack: true);

        Assert.Equal("lost=first rewritten=second", await DescribeTargetAsync());
    }

    [Fact]
    public async Task A_copy_that_a_client_has_replaced_with_its_metadata_does_not_pass_for_the_original()
    {
        await PutAsync("old", "edited");
        await MirrorAsync(holdsBack: false);
        string mirrored = await DescribeTargetAsync();
        S3ObjectDescription copy = (await _target.Client.DescribeObjectAsync(Bucket, "edited", Token))!;
        await _target.Client.PutObjectAsync(
            Bucket, "edited", new byte[copy.Length], copy.Metadata.ToDictionary(one => $"x-amz-meta-{one.Key}", one => one.Value), Token);
        await MirrorAsync(holdsBack: false);
        Assert.Equal(mirrored, await DescribeTargetAsync());
    }

    [Fact]
    public async Task After_a_restore_a_copy_stays_that_a_client_has_replaced_with_its_metadata()
    {
        KeyValuePair<string, string>[] encryption = [new("x-amz-server-side-encryption", "aws:kms")];
        await _source.Client.PutObjectAsync(Bucket, "edited", "old"u8.ToArray(), encryption, Token);
        await MirrorAsync(holdsBack: false);
        BucketArchive archive = await BackUpAsync("first");
        S3ObjectDescription copy = (await _target.Client.DescribeObjectAsync(Bucket, "edited", Token))!;
        await _target.Client.PutObjectAsync(
            Bucket, "edited", "new"u8.ToArray(), copy.Metadata.ToDictionary(one => $"x-amz-meta-{one.Key}", one => one.Value), Token);
        await RestoreAsync(archive);

        await MirrorAsync(holdsBack: true, changedKeys: ["edited"]);

        Assert.Equal("edited=new", await DescribeTargetAsync());
    }

    private async Task<SmallStore> StartAsync()
    {
        _stores.Add(await SmallStore.StartInMemoryAsync());
        return _stores[^1];
    }

    private async Task PutAsync(string content, params string[] keys)
    {
        foreach (string key in keys)
        {
            await _source.Client.PutObjectAsync(Bucket, key, Encoding.ASCII.GetBytes(content), Token);
        }
    }

    private async Task<BucketArchive> BackUpAsync(string name)
    {
        BucketArchive archive = new(new FolderFiles($"{_folder}/{name}"), new BackupKey(new byte[32]), BucketArchive.WholeStore);
        await _source.BackUpAsync(archive);
        return archive;
    }

    private async Task RestoreAsync(BucketArchive archive)
    {
        _source = await StartAsync();
        await _source.RestoreAsync(archive);

        // Dates have whole seconds, and a write from the second in which the restore ends may be older than it.
        long second = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await Waiting.UntilAsync(() => Task.FromResult(DateTimeOffset.UtcNow.ToUnixTimeSeconds() > second ? null : "The clock stands."));
    }

    private BucketMirror Open(TextWriter output, bool holdsBack)
    {
        BucketMirror mirror = new(new(_source.Client, Bucket, ""), new(_target.Client, Bucket, ""), new(), output) { Deletes = true };
        if (holdsBack)
        {
            mirror.HoldBackNewerCopies("");
        }

        return mirror;
    }

    private async Task MirrorAsync(bool holdsBack, string[]? changedKeys = null)
    {
        using BucketMirror mirror = Open(TextWriter.Null, holdsBack);
        Assert.Empty(await mirror.CompareAsync(Token));
        Assert.Empty(await mirror.ApplyAsync(changedKeys ?? [], areLogged: false, Token));
    }

    private async Task WatchAsync(Lines lines, Func<Task> meanwhile)
    {
        using BucketMirror mirror = Open(lines, holdsBack: true);
        using AdminClient admin = new(_source.Options);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task watch = new MirrorWatch(mirror, new ChangeFeed(admin, Bucket, "mirror"), lines).RunAsync(stop.Token);
        try
        {
            await meanwhile();
        }
        finally
        {
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);
        }
    }

    private async Task<string> DescribeTargetAsync()
    {
        List<string> objects = [];
        await foreach (S3ListedObject listed in new S3Location(_target.Client, Bucket, "").ListAsync(Token))
        {
            using S3Object found = await _target.Client.GetObjectAsync(Bucket, listed.Key, range: null, Token);
            using StreamReader reader = new(found.Content);
            objects.Add($"{listed.Key}={await reader.ReadToEndAsync(Token)}");
        }

        return string.Join(' ', objects);
    }

    private sealed class Lines : TextWriter
    {
        private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();

        public override Encoding Encoding => Encoding.UTF8;

        public override void WriteLine(string? value) => _lines.Writer.TryWrite(value ?? "");

        public async Task WaitForAsync(params string[] beginnings)
        {
            List<string> missing = [.. beginnings];
            while (missing.Count > 0)
            {
                string line = await _lines.Reader.ReadAsync(Token).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Token);
                missing.RemoveAll(beginning => line.StartsWith(beginning, StringComparison.Ordinal));
            }
        }
    }
}
