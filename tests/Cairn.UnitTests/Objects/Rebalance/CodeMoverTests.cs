using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>Whole changes of the erasure code, in simulated time.</summary>
public sealed class CodeMoverTests
{
    private const string Bucket = ChangingStore.Bucket;
    private const int FileSize = 300_000;
    private const int InlineSize = 700;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(1, 4, 1)]
    [InlineData(4, 8, 4)]
    public void Every_drive_ends_up_with_everything(int used, int width, int nodes) => ChangingStore.Run(
        used,
        width,
        async store =>
        {
            await FillAsync(store);
            string upload = (await store.Store.CreateUploadAsync(StoreFixture.Request("open"), null, null, default))
                .Value!.UploadId;
            byte[] bytes = StoreFixture.Bytes(FileSize);
            PartRequest request = new(Bucket, "open", upload, 1);
            ObjectPart part = (await store.Store.PutPartAsync(request, new TestBody(bytes), default)).Value!;

            await store.BeginAsync(width);
            await store.FinishAsync();

            await store.AssertAlikeAsync([.. Enumerable.Range(0, width)]);
            Assert.Equal(new RecodeCounts(24, (3 * FileSize) + (20 * InlineSize), 0, null), store.Counts);
            Assert.All(store.Nodes, node => Assert.NotEqual(0, node.Layouts.MoveCounts.Recoding.Objects));
            Assert.All(Enumerable.Range(0, width), drive => Assert.Equal(3, store.Disks.ShardFilesOn(drive).Count));
            CompleteRequest complete = new()
            {
                Bucket = Bucket,
                Key = "open",
                UploadId = upload,
                Parts = [new CompletedPart(1, part.ETag, null)],
            };
            store.Expect("open", (await store.Store.CompleteUploadAsync(complete, default)).Value!.Version, bytes);

            // Without a write quorum, a value is readable only once its commit has arrived.
            await store.Disks.SettleAsync();
            await store.AssertReadableAsync([.. Enumerable.Range(0, width / 2)]);
        },
        nodes);

    [Fact]
    public void Small_store_needs_few_epochs_and_scans_and_logs_each_stage() => ChangingStore.Run(1, 4, async store =>
    {
        await FillAsync(store);
        await store.BeginAsync(4);
        long first = store.Layout.Epoch;
        await store.FinishAsync();

        Assert.InRange(store.Layout.Epoch - first, 1, 8);
        Assert.InRange(store.Drives[3].CallsOf("List"), 1, 20);
        Assert.Equal(3, store.Lines.Count(line => line.Contains("from 1+0 to 2+2: stage", StringComparison.Ordinal)));
        Assert.Contains(store.Lines, line => line.Contains("has changed to 2+2", StringComparison.Ordinal));
    });

    [Fact]
    public void Work_waits_for_the_floor_on_every_node_and_names_the_node() => ChangingStore.Run(
        4,
        8,
        async store =>
        {
            await FillAsync(store);
            await store.BeginAsync(8);
            await store.PauseAtAsync(CodeChangeStage.Encoding);
            long before = store.Layout.Progress.Floor;
            store.Report = node => node.Node == "node7" ? node with { Floor = before } : node;
            await store.StopAsync(false);
            await store.Disks.DelayAsync(TimeSpan.FromSeconds(15));
            Assert.Equal(0, store.Counts.Objects);
            Assert.StartsWith("node node7, which has not finished", store.Counts.WaitsFor, StringComparison.Ordinal);

            store.Report = node => node.Node == "node7" ? null : node;
            await store.Disks.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.Equal(0, store.Counts.Objects);
            Assert.StartsWith("node node7, which does not respond", store.Counts.WaitsFor, StringComparison.Ordinal);

            // The added nodes have no movers here, so the leader takes their shares.
            store.Report = node => node;
            await store.FinishAsync();
            await store.AssertAlikeAsync(0, 7);
        },
        nodes: 8);

    [Fact]
    public void Stop_pauses_within_a_batch_and_resume_continues() => ChangingStore.Run(1, 4, async store =>
    {
        for (int version = 0; version < 40; version++)
        {
            await store.PutAsync("one key", InlineSize);
        }

        store.Drives[0].Travel = () => store.Disks.DelayAsync(TimeSpan.FromMilliseconds(20));
        await store.BeginAsync(4);
        await store.AwaitAsync(() => store.Counts.Objects > 0);
        await store.StopAsync(true);
        await store.Disks.DelayAsync(Minute);
        Assert.InRange(store.Counts.Objects, 1, 10);

        await store.FinishAsync();
        Assert.Equal(40, store.Counts.Objects);
        await store.AssertReadableAsync(0, 1);
    });

    [Fact]
    public void Work_runs_with_the_background_share() => ChangingStore.Run(1, 4, async store =>
    {
        for (int key = 0; key < 200; key++)
        {
            await store.PutAsync($"key{key}", InlineSize);
        }

        await store.BeginAsync(4);
        await store.PauseAtAsync(CodeChangeStage.Encoding);
        int backgroundCalls = 0;
        store.Drives[0].Travel = () =>
        {
            backgroundCalls += BackgroundScope.CurrentShare == ShareSetting.Default ? 1 : 0;
            return store.Disks.DelayAsync(TimeSpan.FromMilliseconds(10));
        };
        await store.StopAsync(false);
        await store.Disks.DelayAsync(TimeSpan.FromSeconds(8));
        Assert.InRange(backgroundCalls, 200, int.MaxValue);
        Assert.Equal(200, store.Counts.Objects);
        await store.FinishAsync();
    });

    [Theory]
    [InlineData(CodeChangeStage.Announced)]
    [InlineData(CodeChangeStage.Encoding)]
    [InlineData(CodeChangeStage.Joint)]
    public void Offline_drive_holds_up_the_change_until_it_is_drained(CodeChangeStage stage) =>
        ChangingStore.Run(4, 7, async store =>
        {
            await FillAsync(store);
            store.PausesAt = stage;
            await store.BeginAsync(6);
            await store.AwaitAsync(() => store.Layout.IsStopped);
            store.Drives[1].IsOffline = true;
            if (stage != CodeChangeStage.Announced)
            {
                await store.StopAsync(false);
                await store.AwaitAsync(() => store.Counts.WaitsFor is not null);
                Assert.Contains($"{store.Drives[1].Id}", store.Counts.WaitsFor, StringComparison.Ordinal);
            }

            await store.DrainAsync(1);
            await store.FinishAsync();
            await store.AssertAlikeAsync(0, 2, 3, 4, 5, 6);
            await store.AssertReadableAsync(0, 2, 3);
        });

    [Theory]
    [InlineData(CodeChangeStage.Encoding, 1)]
    [InlineData(CodeChangeStage.Encoding, 5)]
    [InlineData(CodeChangeStage.Joint, 1)]
    [InlineData(CodeChangeStage.Joint, 5)]
    public void Replaced_drive_is_rebuilt_during_the_change(CodeChangeStage stage, int drive) =>
        ChangingStore.Run(4, 6, async store =>
        {
            await FillAsync(store);
            await store.BeginAsync(6);
            await store.PauseAtAsync(stage);
            await store.Disks.ReplaceAsync(drive);
            store.Store.Healing.OnDriveChanged();
            await store.StopAsync(false);
            await store.AwaitAsync(() => store.Counts.WaitsFor is not null);
            Assert.StartsWith("the rebuild of drive", store.Counts.WaitsFor, StringComparison.Ordinal);

            await store.FinishAsync();
            await store.AssertAlikeAsync(0, 1, 2, 3, 4, 5);
            await store.AssertReadableAsync(0, 2, 3);
        });

    [Fact]
    public void Failing_drive_is_retried_ever_less_often() => ChangingStore.Run(1, 4, async store =>
    {
        await store.PutAsync("large", FileSize);
        store.Drives[2].Refuse = call => call == "CreateShard" ? DriveFault.Full : DriveFault.None;
        await store.BeginAsync(4);
        await store.Disks.DelayAsync(2 * Minute);
        Assert.Equal(StoreLayout.PartitionCount - 1, store.Layout.CodeChange!.Done.Count);
        Assert.Contains("bucket/large could not be re-encoded", store.Counts.WaitsFor, StringComparison.Ordinal);
        Assert.InRange(store.Drives[2].CallsOf("CreateShard"), 1, 30);
        Assert.Empty(store.Disks.ShardFilesOn(1));

        store.Drives[2].Refuse = null;
        await store.FinishAsync();
        await store.AssertReadableAsync(0, 1);
    });

    [Fact]
    public void Full_drive_is_named_and_gets_no_data_until_it_has_space() => ChangingStore.Run(1, 4, async store =>
    {
        await store.PutAsync("small", InlineSize);
        FullDrive full = new(store.Drives[2].Inner);
        store.Drives[2].Inner = full;
        await store.BeginAsync(4);
        await store.Disks.DelayAsync(Minute);
        Assert.StartsWith($"free space on drive {full.Id}", store.Counts.WaitsFor, StringComparison.Ordinal);
        int scans = store.Drives[0].CallsOf("List");
        await store.Disks.DelayAsync(Minute);
        Assert.InRange(store.Drives[0].CallsOf("List") - scans, 0, 10);
        Assert.Equal(0, store.Counts.Objects);

        full.IsFull = false;
        await store.FinishAsync();
        await store.AssertReadableAsync(0, 1);
    });

    // Re-encoding the second version makes the added drives refuse the ballot of the lost one.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lost_version_stays_as_damage_and_does_not_block_the_change(bool hasOtherVersion) =>
        ChangingStore.Run(4, 8, async store =>
        {
            VersionId lost = await store.PutAsync("key", FileSize);
            await store.Disks.SettleAsync();
            DataId data = Assert.Single(await store.ListAsync(0)).Entry.Data[0];
            Array.ForEach([0, 1, 2], drive => store.Disks.LoseFile(drive, data));
            if (hasOtherVersion)
            {
                await store.PutAsync("key", FileSize);
            }

            await store.BeginAsync(8);
            await store.FinishAsync();

            Assert.Equal(1, store.Counts.Lost);
            Assert.Contains(store.Lines, line => line.StartsWith("bucket/key cannot be", StringComparison.Ordinal));
            Assert.Equal(lost, Assert.Single((await store.Store.Lost.ListAsync(null, 10, default)).Versions).Version);
            for (int drive = 0; drive < 8; drive++)
            {
                Assert.Contains(
                    await store.ListAsync(drive), held => held.Entry.Slot == lost && held.Entry.IsCommitted);
            }
        });

    // Under the new code, a value on the added drives would look chosen as soon as one old drive was offline.
    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    public void Value_that_the_old_drives_refused_is_cleared(int firstHolder) => ChangingStore.Run(4, 8, async store =>
    {
        await store.PutAsync("other", 0);
        await store.BeginAsync(8);
        await store.PauseAtAsync(CodeChangeStage.Joint);
        await store.Disks.SettleAsync();
        Ballot ballot = store.Disks.Engine.Clock.Next();
        RegisterEntry pending = Assert.Single(await store.ListAsync(0)).Entry with
        {
            Slot = new VersionId(ballot),
            Birth = ballot,
            Ballot = ballot,
            IsCommitted = false,
        };
        RegisterKey key = RegisterNames.OfObject(store.BucketId, "refused");
        foreach (FaultyDrive drive in store.Drives[firstHolder..])
        {
            Assert.True((await drive.AcceptAsync(new AcceptRequest(key, pending), default)).Value.IsAccepted);
            drive.Travel = () => store.Disks.DelayAsync(TimeSpan.FromMilliseconds(5));
        }

        await store.FinishAsync();
        for (int drive = 0; drive < 8; drive++)
        {
            Assert.DoesNotContain(await store.ListAsync(drive), held => held.Entry.Ballot == ballot);
        }
    });

    [Fact]
    public void Old_drive_gets_what_it_missed_and_tombstones_are_collected() => ChangingStore.Run(4, 6, async store =>
    {
        VersionId removed = await store.PutAsync("removed", InlineSize);
        await store.BeginAsync(6);
        await store.PauseAtAsync(CodeChangeStage.Joint);
        Array.ForEach(store.Drives, drive => drive.Refuse = call => call == "ListMissed" ? DriveFault.Io : default);
        store.Drives[1].IsOffline = true;
        await store.DeleteAsync("removed", removed);
        await store.DeleteAsync("marker");
        await store.Disks.SettleAsync();
        store.Drives[1].IsOffline = false;

        await store.FinishAsync();
        await store.AssertAlikeAsync(0, 1, 2, 3, 4, 5);
        Assert.False(Assert.Single(await store.ListAsync(1)).Entry.IsRemoved);
    });

    [Fact]
    public void Closed_buckets_and_notes_reach_every_drive() => ChangingStore.Run(4, 6, async store =>
    {
        BucketGate closed = new(new BucketId(8), Attempt: 1, IsClosed: true);
        RegisterKey key = RegisterNames.OfObject(store.BucketId, "key");
        ChangeNote note = new(key, VersionId.Null, store.Disks.Engine.Clock.Next(), ChangeKind.Put);
        foreach (FaultyDrive drive in store.Drives[1..4])
        {
            Assert.Equal(DriveFault.None, await drive.SetBucketGateAsync(closed, default));
            Assert.Equal(DriveFault.None, await drive.AddNotesAsync([note], default));
            drive.Refuse = call => call == "ClearNotes" ? DriveFault.Io : DriveFault.None;
        }

        store.Drives[5].Refuse = store.Drives[0].Refuse = store.Drives[1].Refuse;
        await store.BeginAsync(6);
        await store.FinishAsync();
        foreach (FaultyDrive drive in (FaultyDrive[])[store.Drives[0], store.Drives[5]])
        {
            Assert.Equal([closed], (await drive.ListBucketGatesAsync(null, 10, default)).Value);
            Assert.Equal([note], (await drive.ListNotesAsync(Ballot.Zero, 10, default)).Value);
        }
    });

    [Fact]
    public void Change_log_gets_nothing() => ChangingStore.Run(1, 4, async store =>
    {
        await FillAsync(store);
        await store.Disks.SettleAsync();
        Assert.True((await store.Store.Changes.FollowAsync("follower", default)).IsOk);
        await store.BeginAsync(4);
        await store.FinishAsync();
        await store.Disks.DelayAsync(TimeSpan.FromSeconds(10));
        ObjectResult<ChangePage> page = await store.Store.Changes.PeekAsync(0, default);
        Assert.Empty(page.Value!.Changes);
    });

    [Fact]
    public void Versions_beyond_one_page_are_copied_under_their_own_ballots() => ChangingStore.Run(1, 2, async store =>
    {
        for (int version = 0; version < 1100; version++)
        {
            await store.DeleteAsync("markers");
        }

        await store.BeginAsync(2);
        await store.FinishAsync();
        await store.AssertAlikeAsync(0, 1);
        Assert.Equal(0, store.Drives[1].CallsOf("Prepare"));
    });

    [Fact]
    public void Writes_of_every_stage_leave_no_journal_lines_or_repairs() => ChangingStore.Run(4, 6, async store =>
    {
        await store.PutAsync("before", FileSize);
        store.PausesAt = CodeChangeStage.Announced;
        await store.BeginAsync(6);
        foreach (CodeChangeStage stage in Enum.GetValues<CodeChangeStage>())
        {
            if (stage != CodeChangeStage.Announced)
            {
                await store.StopAsync(false);
                await store.PauseAtAsync(stage);
            }

            await store.PutAsync($"{stage}/large", FileSize);
            await store.PutAsync($"{stage}/small", InlineSize);
            await store.AssertReadableAsync();
            await store.Disks.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.True(store.Store.Healing.GetStatus() is { IsWhole: true, QueuedRepairs: 0 });
        }

        await store.FinishAsync();
        await store.AssertAlikeAsync(0, 1, 2, 3, 4, 5);
        foreach (FaultyDrive drive in store.Drives)
        {
            foreach (FaultyDrive other in store.Drives)
            {
                Assert.Empty((await drive.ListMissedAsync(other.Id, null, 10, default)).Value);
            }
        }
    });

    /// <summary>Stores 23 versions, one of them empty, and delete markers between and above versions.</summary>
    private static async Task FillAsync(ChangingStore store)
    {
        await store.PutAsync("large", FileSize);
        await store.DeleteAsync("large");
        await store.PutAsync("large", FileSize);
        await store.PutAsync("empty", 0);
        for (int key = 0; key < 20; key++)
        {
            await store.PutAsync($"small{key}", InlineSize);
        }

        await store.DeleteAsync("small0");
    }

    private sealed class FullDrive(IDrive inner) : DelegatingDrive(inner)
    {
        public bool IsFull { get; set; } = true;

        public override async ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken) =>
            (await Inner.StatAsync(cancellationToken)).Value with { IsFull = IsFull };
    }
}
