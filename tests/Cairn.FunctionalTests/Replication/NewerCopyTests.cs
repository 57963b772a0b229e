using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Recovery;
using Xunit;
using static Cairn.FunctionalTests.Replication.ReplicatedPair;

namespace Cairn.FunctionalTests.Replication;

/// <summary>The source goes back in time, and its target has the only copies of the writes that were lost.</summary>
[Trait("suite", "slow")]
public sealed class NewerCopyTests
{
    private const string Newer = "changed=tuesday created=tuesday same=monday";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "")]
    [InlineData(false, Existing + Deletes)]
    [InlineData(true, Existing + Deletes)]
    public async Task A_restored_store_names_newer_copies_and_replaces_them_only_on_request(bool isVersioned, string elements)
    {
        await using ReplicatedPair pair = await StartAsync(isVersioned);
        await RestoreAsync(pair, elements, () => WriteTuesdayAsync(pair));

        await pair.WaitForStatusAsync("failing changed created");
        await pair.ResyncAsync();
        await pair.WaitForStatusAsync("failing changed created");
        Assert.Equal(Newer, await ReadAsync(pair.Target));

        await pair.ResyncAsync(overwrites: true);
        await pair.WaitForStatusAsync("ok");
        Assert.Equal($"changed=monday {(elements.Length == 0 ? "created=tuesday " : "")}same=monday", await ReadAsync(pair.Target));
    }

    [Fact]
    public async Task Lifecycle_rules_wait_for_a_held_key_but_clients_do_not()
    {
        await using ReplicatedPair pair = await StartAsync();
        await RestoreAsync(pair, Deletes, () => WriteTuesdayAsync(pair));
        await pair.WaitForStatusAsync("failing changed created");

        await SetAsync(pair.Source, "lifecycle", "<LifecycleConfiguration><Rule><Status>Enabled</Status>"
            + "<Filter><Prefix>changed</Prefix></Filter><Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration>"
            + "</Rule></LifecycleConfiguration>");
        await pair.Source.Parts.Store.Jobs.ApplyLifecycleAsync(DateTimeOffset.UtcNow, Token);
        Assert.Equal("changed=monday same=monday", await ReadAsync(pair.Source));

        await pair.Source.Client.DeleteObjectAsync(Bucket, "changed", Token);
        await PutAsync(pair.Source, "created", "wednesday");
        await WaitForAsync(pair.Target, "created=wednesday same=monday");
        await pair.WaitForStatusAsync("ok");
    }

    [Fact]
    public async Task A_restored_store_keeps_a_later_import_and_later_tags()
    {
        await using ReplicatedPair pair = await StartAsync();
        await RestoreAsync(pair, Deletes, async () =>
        {
            S3Request import = new S3Request(HttpMethod.Put, Bucket, "imported") { Body = "old"u8.ToArray() }.With("versionId", "null")
                .WithHeaders([new("x-minio-source-replication-request", "true"), new("x-minio-source-mtime", "2020-01-01T00:00:00Z")]);
            using HttpResponseMessage imported = await pair.Source.Client.SendRequestAsync(import, Token);
            using HttpResponseMessage tagged = await pair.Source.Client.SendRequestAsync(TagChanged(), Token);
            await Waiting.UntilAsync(async () => (await pair.ReportAsync()).SentVersions == 4 ? null : "Some are not sent.");
            Assert.Equal(2020, (await pair.Source.Client.DescribeObjectAsync(Bucket, "imported", Token))!.ModifiedAt!.Value.Year);
        });

        await pair.ResyncAsync();
        await pair.WaitForStatusAsync("failing changed imported");
        Assert.Equal("changed=monday imported=old same=monday", await ReadAsync(pair.Target));
        Assert.Single(await pair.Target.Client.ReadTagsAsync(Bucket, "changed", Token));
    }

    [Fact]
    public async Task A_version_below_a_delete_marker_does_not_cover_a_newer_copy()
    {
        await using ReplicatedPair pair = await StartAsync(isVersioned: true);
        await PutAsync(pair.Source, "changed", "monday");
        await PutAsync(pair.Source, "same", "monday");
        using HttpResponseMessage head =
            await pair.Source.Client.SendRequestAsync(new S3Request(HttpMethod.Head, Bucket, "changed"), Token);
        string version = head.Headers.GetValues("x-amz-version-id").Single();
        await pair.Source.Client.DeleteObjectAsync(Bucket, "changed", Token);
        await BackUpAndRestoreAsync(pair, () => PutAsync(pair.Target, "changed", "tuesday"));

        await ConnectAsync(pair.Source, pair.Target, Existing);
        await Waiting.UntilAsync(async () =>
            await pair.Target.Client.DescribeObjectAsync(Bucket, "same", Token) is null ? "The bucket is not listed." : null);
        await pair.WaitForStatusAsync("ok");
        Assert.Equal("changed=tuesday same=monday", await ReadAsync(pair.Target));

        // The result is the same if the change log names the version after the search for newer copies has passed its key.
        using HttpResponseMessage tagged = await pair.Source.Client.SendRequestAsync(TagChanged().With("versionId", version), Token);
        await PutAsync(pair.Source, "later", "wednesday");
        await WaitForAsync(pair.Target, "changed=tuesday later=wednesday same=monday");
        await pair.WaitForStatusAsync("ok");
        Assert.Equal("changed=tuesday later=wednesday same=monday", await ReadAsync(pair.Target));
    }

    [Fact]
    public async Task Keys_are_held_again_when_a_rule_covers_them_again()
    {
        await using ReplicatedPair pair = await StartAsync();
        await RestoreAsync(pair, Deletes, () => WriteTuesdayAsync(pair));
        await pair.WaitForStatusAsync("failing changed created");

        await ConnectAsync(pair.Source, pair.Target, "<Filter><Prefix>same</Prefix></Filter>");
        await pair.WaitForStatusAsync("ok");
        await ConnectAsync(pair.Source, pair.Target, Deletes);
        await pair.WaitForStatusAsync("failing changed created");
    }

    [Fact]
    public async Task A_restored_store_sends_what_still_waited_but_nothing_older_than_its_target()
    {
        await using ReplicatedPair pair = await StartAsync();
        await PutAsync(pair.Source, "existing", "sunday");
        await ConnectAsync(pair.Source, pair.Target, "");
        await PutAsync(pair.Source, "waiting", "monday");
        await Waiting.UntilAsync(async () =>
            await pair.Target.Client.DescribeObjectAsync(Bucket, "waiting", Token) is null ? "The object is not sent." : null);
        await pair.WaitForStatusAsync("ok");
        await BackUpAndRestoreAsync(pair, () => pair.Target.Client.DeleteObjectsAsync(Bucket, ["existing", "waiting"], Token));

        await WaitForAsync(pair.Target, "waiting=monday");
        await pair.WaitForStatusAsync("ok");
        Assert.Equal("waiting=monday", await ReadAsync(pair.Target));
    }

    [Fact]
    public async Task A_restored_store_keeps_what_a_client_of_the_target_has_written()
    {
        await using ReplicatedPair pair = await StartAsync();
        await RestoreAsync(pair, Existing, () => PutAsync(pair.Target, "changed", "tuesday"));

        await pair.WaitForStatusAsync("failing changed");
        Assert.Equal("changed=tuesday same=monday", await ReadAsync(pair.Target));
    }

    [Fact]
    public async Task More_keys_than_the_status_names_are_named_in_turn()
    {
        await using ReplicatedPair pair = await StartAsync();
        await RestoreAsync(pair, Deletes, async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 101).Select(number => PutAsync(pair.Source, $"{number}", "tuesday")));
            await Waiting.UntilAsync(async () => (await pair.ReportAsync()).SentVersions == 103 ? null : "Some are not sent.");
        });
        await Waiting.UntilAsync(async () => await pair.ReportAsync() is { State: "failing", HasMoreHeldKeys: true } ? null : "No more.");

        RemoteTargetReport first = await pair.ReportAsync();
        await Task.WhenAll(first.HeldKeys.Select(key => PutAsync(pair.Source, key, "wednesday")));
        string last = Enumerable.Range(0, 101).Select(number => $"{number}").Except(first.HeldKeys).Single();
        await pair.WaitForStatusAsync($"failing {last}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_resync_after_a_stop_keeps_newer_copies_only_if_the_drive_was_rolled_back(bool isRolledBack)
    {
        await using ReplicatedPair pair = await StartAsync();
        await WriteMondayAsync(pair, Deletes);
        FolderImage? snapshot = null;
        await RestartAsync(() => snapshot = FolderImage.Read($"{pair.Root}/source"));
        if (!isRolledBack)
        {
            await ConnectAsync(pair.Source, pair.Target, "");
        }

        await WriteTuesdayAsync(pair);
        if (!isRolledBack)
        {
            await pair.Source.Client.DeleteObjectAsync(Bucket, "created", Token);
            await pair.WaitForStatusAsync("ok");
            await ConnectAsync(pair.Source, pair.Target, Deletes);
        }

        await RestartAsync(() => (isRolledBack ? snapshot : null)?.Write($"{pair.Root}/source"));
        await pair.ResyncAsync();

        await pair.WaitForStatusAsync(isRolledBack ? "failing changed created" : "ok");
        Assert.Equal(isRolledBack ? Newer : "changed=tuesday same=monday", await ReadAsync(pair.Target));

        async Task RestartAsync(Action meanwhile)
        {
            await pair.Source.DisposeAsync();
            meanwhile();
            pair.Source = await SmallStore.StartAsync($"{pair.Root}/source");
        }
    }

    [Fact]
    public async Task A_bucket_that_was_created_again_keeps_the_differing_replicas_of_the_former()
    {
        await using ReplicatedPair pair = await StartAsync();
        await WriteMondayAsync(pair, "");
        await WriteTuesdayAsync(pair);
        await pair.Source.Client.DeleteObjectsAsync(Bucket, ["changed", "created", "same"], Token);
        await pair.Source.Client.DeleteBucketAsync(Bucket, Token);
        await pair.Source.Client.CreateBucketAsync(Bucket, Token);

        await PutAsync(pair.Source, "changed", "monday");
        await PutAsync(pair.Source, "same", "monday");
        await ConnectAsync(pair.Source, pair.Target, Existing + Deletes);

        await pair.WaitForStatusAsync("failing changed");
        Assert.Equal(Newer, await ReadAsync(pair.Target));
    }

    private static S3Request TagChanged() => new S3Request(HttpMethod.Put, Bucket, "changed")
    {
        Body = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"u8.ToArray(),
    }.With("tagging", "");

    private static async Task WriteMondayAsync(ReplicatedPair pair, string elements)
    {
        await ConnectAsync(pair.Source, pair.Target, elements);
        await PutAsync(pair.Source, "changed", "monday");
        await PutAsync(pair.Source, "same", "monday");
        await WaitForAsync(pair.Target, "changed=monday same=monday");
    }

    private static async Task WriteTuesdayAsync(ReplicatedPair pair)
    {
        await PutAsync(pair.Source, "changed", "tuesday");
        await PutAsync(pair.Source, "created", "tuesday");
        await WaitForAsync(pair.Target, Newer);
    }

    private static async Task RestoreAsync(ReplicatedPair pair, string elements, Func<Task> afterBackup)
    {
        await WriteMondayAsync(pair, elements);
        await BackUpAndRestoreAsync(pair, afterBackup);
    }

    private static async Task BackUpAndRestoreAsync(ReplicatedPair pair, Func<Task> afterBackup)
    {
        BucketArchive archive = new(new FolderFiles($"{pair.Root}/backup"), new BackupKey(new byte[32]), BucketArchive.WholeStore);
        await pair.Source.BackUpAsync(archive);
        await afterBackup();
        await pair.Source.DisposeAsync();
        pair.Source = await SmallStore.StartAsync($"{pair.Root}/restored");
        await pair.Source.RestoreAsync(archive);
    }
}
