using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Checks;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Recovery;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>The last shards of a version are on drives that have held its partition under an earlier layout.</summary>
/// <remarks>Each of four nodes has two drives, and one partition of a 2+2 store moves to the other drive of each node.</remarks>
[Trait("suite", "sim")]
public sealed class RestoredAfterMoveTests
{
    private const string Bucket = "bucket";
    private const int InlineSize = 100;
    private const int FileSize = 13_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly World _world = new(1);
    private readonly Contents _contents = new();
    private SimCluster _cluster = null!;
    private int _partition;
    private string[] _keys = [];
    private SimDisk[] _former = [];
    private SimDisk[] _present = [];

    // The first version is overwritten on drives of which only one survives. The second has one shard in its partition.
    [Fact]
    public void Version_and_last_readable_state_are_recovered_from_former_holders() => Run(async () =>
    {
        SimSnapshot[] empty = TakeSnapshots(_present[..3]);
        Content overwritten = await PutAsync(0, InlineSize);
        Content unchanged = await PutAsync(1, FileSize);
        SimSnapshot[] strays = TakeSnapshots(_former[..2]);
        await MoveAsync();
        await PutAsync(0, InlineSize);
        await RestartAsync([.. empty, .. strays]);

        await AcceptAsync(_present[..3]);
        Assert.All(await ListLostAsync(), listed => Assert.Null(listed.Remedy));
        await AcceptAsync(_former[0]);
        await AcceptAsync(_former[1]);
        await AwaitRecoveryAsync();

        LostVersion lost = Assert.Single(await ListLostAsync());
        Assert.Equal("admin lost revert", lost.Remedy?.Command);
        Assert.Null(await _cluster.Nodes[0].CallAsync(store => store.Lost.RevertAsync(lost.Id, isForced: false, default)));
        await AssertStoredAsync(0, overwritten);
        await AssertStoredAsync(1, unchanged);
    });

    [Fact]
    public void Versions_that_only_former_holders_know_are_merged_unless_a_client_deletes_them() => Run(async () =>
    {
        SimSnapshot[] empty = TakeSnapshots(_present);
        Content inline = await PutAsync(0, InlineSize);
        Content file = await PutAsync(1, FileSize);
        Content deleted = await PutAsync(2, InlineSize);
        SimSnapshot[] strays = TakeSnapshots(_former[..3]);
        await MoveAsync();
        await RestartAsync([.. empty, .. strays]);

        await AcceptAsync([.. _present, .. _former[..2]]);
        await AssertStoredAsync(2, deleted);
        Assert.True((await _cluster.Nodes[0].CallAsync(store => store.DeleteAsync(Bucket, _keys[2], null, null, default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(10));
        await AcceptAsync(_former[2]);
        await AwaitRecoveryAsync();

        Assert.Empty(await ListLostAsync());
        await AssertStoredAsync(0, inline);
        await AssertStoredAsync(1, file);
        Assert.Null(await ReadAsync(2));
    });

    [Fact]
    public void Pruning_keeps_a_shard_of_a_former_position_that_the_partition_needs() => Run(async () =>
    {
        Content content = await PutAsync(0, FileSize);
        SimSnapshot[] stray = TakeSnapshots(_former[0]);
        await MoveAsync();
        KillAll();
        LoseShards(_present[..3]);
        await RestartAsync(stray);

        await AwaitRecoveryAsync();

        await AssertStoredAsync(0, content);
    });

    [Fact]
    public void Move_does_not_drop_a_copy_that_the_partition_needs() => Run(async () =>
    {
        Content content = await PutAsync(0, FileSize);
        await BeginMoveAsync();
        Leftover[] left = [];
        while (left.Length == 0)
        {
            await _world.DelayAsync(TimeSpan.FromMilliseconds(1));
            left = [.. _cluster.Nodes[0].Layout!.Progress.Leftovers.Where(leftover => leftover.Partition == _partition)];
        }

        SimDisk leftover = FindDisk(left[0].Drive);
        SimDisk survivor = _former.First(disk => disk != leftover);
        KillAll();
        LoseShards([.. _cluster.Disks.Except([leftover, survivor])]);
        await RestartAsync();

        await AwaitRecoveryAsync();

        await AssertStoredAsync(0, content);
    });

    [Fact]
    public void Part_on_a_former_holder_is_kept_for_the_object_that_it_has_become() => Run(async () =>
    {
        Content part = _contents.Create(FileSize);
        SimNode node = _cluster.Nodes[0];
        PutRequest request = new() { Bucket = Bucket, Key = _keys[0] };
        string upload = (await node.CallAsync(store => store.CreateUploadAsync(request, null, null, default).AsTask())).Value!.UploadId;
        using SimBody body = new(_world, _world.Random, part, breaks: false);
        Assert.True((await node.CallAsync(store => store.PutPartAsync(Bucket, _keys[0], upload, 1, body, default).AsTask())).IsOk);
        await _world.DelayAsync(Disasters.MarkDelay);
        SimSnapshot[] stray = TakeSnapshots(_former[0]);
        CompleteRequest completion = new() { Bucket = Bucket, Key = _keys[0], UploadId = upload, Parts = [new(1, part.ETag, null)] };
        Assert.True((await node.CallAsync(store => store.CompleteUploadAsync(completion, default).AsTask())).IsOk);
        await MoveAsync();
        KillAll();
        LoseShards(_present[..3]);
        await RestartAsync(stray);

        await AwaitRecoveryAsync();

        await AssertStoredAsync(0, _contents.Join([part]));
    });

    // A change of the tags gives the older version a higher ballot than the newer one has, as healing and moves can.
    [Fact]
    public void Newer_version_on_former_holders_wins_although_the_older_one_was_written_again() => Run(async () =>
    {
        Content older = await PutAsync(0, FileSize);
        SimSnapshot[] before = TakeSnapshots(_former);
        await MoveAsync();
        Content newer = await PutAsync(0, FileSize);
        (_former, _present) = (_present, _former);
        SimSnapshot[] strays = TakeSnapshots(_former[..3]);
        await MoveAsync();
        await RestartAsync([.. before, .. strays]);

        await AcceptAsync(_present);
        Assert.Same(older, await ReadAsync(0));
        Assert.True((await _cluster.Nodes[0].CallAsync(
            store => store.SetTagsAsync(Bucket, _keys[0], null, [new("name", "value")], null, default).AsTask())).IsOk);
        await AcceptAsync(_former[..3]);
        await AwaitRecoveryAsync();

        Assert.Empty(await ListLostAsync());
        await AssertStoredAsync(0, newer);
    });

    // Of the two shards that are left, one is on a drained drive, and the other on a former holder.
    [Fact]
    public void Version_that_a_drained_drive_may_complete_is_only_given_up_by_force() => Run(async () =>
    {
        Content content = await PutAsync(0, FileSize);
        SimSnapshot[] strays = TakeSnapshots(_former[..2]);
        await MoveAsync();
        string drained = (await DrainAsync()).ToString();
        KillAll();
        LoseShards(_present);
        await RestartAsync(strays);
        CheckRequest check = new() { Id = "check", Verifies = true };
        await Task.WhenAll(_cluster.Nodes.Select(node => node.CallAsync(store => Task.FromResult(store.Healing.StartCheck(check)))));
        await _world.DelayAsync(TimeSpan.FromSeconds(40));

        LostVersion lost = Assert.Single(await ListLostAsync());
        Assert.Null(lost.Remedy);
        Assert.Contains(drained, await GiveUpAsync(isForced: false), StringComparison.Ordinal);
        Assert.True(new ShardCensus(_cluster.Disks).CanDecode(content));

        Assert.Null(await GiveUpAsync(isForced: true));
        await AwaitAsync(() => _cluster.Disks.Except([_former[0]]).All(disk => disk.Tables.Table(IndexFamily.Shards).IsEmpty));

        Task<string?> GiveUpAsync(bool isForced) =>
            _cluster.Nodes[0].CallAsync(store => store.Lost.GiveUpAsync(lost.Id, isForced, default));
    });

    [Fact]
    public void Lost_range_of_a_drained_drive_does_not_affect_the_verdict() => Run(async () =>
    {
        await PutAsync(0, FileSize);
        DriveId drained = await DrainAsync();
        KillAll();
        await SimIndexRepair.LoseBlockAsync(_former[0], drained, new IndexRange(IndexFamily.Heads, default, new byte[] { 0xff }), []);
        await RestartAsync();
        await _world.DelayAsync(TimeSpan.FromSeconds(30));

        Assert.True((await _cluster.Nodes[0].ReadSafetyAsync()).IsComplete);
        Assert.Empty(await ListLostAsync());
    });

    private void Run(Func<Task> steps) => _world.Run(async () =>
    {
        _cluster = new SimCluster(_world, 4, 2, StoreMutation.None);
        await _cluster.StartAllAsync(Timeout);
        await AwaitAsync(() => _cluster.IsWhole);
        BucketId bucket = (await _cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).Value!.Id;
        await _world.DelayAsync(Disasters.MarkDelay);
        _partition = PartitionOf("0");
        _keys = [.. Enumerable.Range(0, int.MaxValue).Select(number => $"{number}").Where(key => PartitionOf(key) == _partition).Take(3)];
        SimDisk[] holders = FindHolders();
        _former = [.. _cluster.Disks.Intersect(holders)];
        _present = [.. _cluster.Disks.Except(holders)];
        _world.NeedsOperator = true;
        _world.ExpectsFailure = failure => failure is HealInterruptedException;
        await steps();

        int PartitionOf(string key) =>
            StoreLayout.PartitionOf(RegisterKey.Of(RegisterSpace.Objects, bucket, Encoding.UTF8.GetBytes(key)));
    });

    private SimDisk[] FindHolders() => [.. _cluster.Nodes[0].Layout!.DrivesOf(_partition).ToArray().Select(drive => FindDisk(drive))];

    private SimDisk FindDisk(int drive)
    {
        DriveId id = _cluster.Nodes[0].Layout!.Drives[drive].Id;
        string name = _cluster.Nodes.SelectMany(node => node.Bays).First(bay => bay.Id == id).Name;
        return _cluster.Disks.First(disk => disk.Name == name);
    }

    private static SimSnapshot[] TakeSnapshots(params SimDisk[] disks) => [.. disks.Select(disk => disk.TakeSnapshot())];

    private async Task BeginMoveAsync()
    {
        StoreLayout layout = _cluster.Nodes[0].Layout!;
        Dictionary<string, int> weights = layout.Drives.Index().ToDictionary(
            drive => drive.Item.Id.ToString(), drive => _present.Contains(FindDisk(drive.Index)) ? 1000 : 1);
        await ChangeAsync(new LayoutWish { Weights = weights });
    }

    private async Task ChangeAsync(LayoutWish wish)
    {
        LayoutAnswer answer = await _cluster.Nodes[0].AdministerAsync(administration => administration.ApplyAsync(wish, null, default));
        Assert.Equal(LayoutOutcome.Done, answer.Outcome);
    }

    private async Task<DriveId> DrainAsync()
    {
        DriveId drained = _cluster.Nodes[0].Bays[_cluster.Nodes[0].Disks.IndexOf(_former[0])].Id;
        await ChangeAsync(new LayoutWish { Drained = [drained.ToString()] });
        await AwaitAsync(() => _cluster.Nodes[0].Layout!.Drives.Any(drive => drive.Duty == LayoutDuty.Left));
        await AwaitAsync(new ClusterLayout(_cluster).IsAtRest);
        return drained;
    }

    private async Task MoveAsync()
    {
        await BeginMoveAsync();
        await AwaitAsync(() => !FindHolders().Intersect(_former).Any() && new ClusterLayout(_cluster).IsAtRest());
        await _world.DelayAsync(Disasters.MarkDelay);
    }

    private static void LoseShards(SimDisk[] disks)
    {
        foreach (SimDisk disk in disks)
        {
            var files = disk.Names.Files().Where(file => file.Path.StartsWith("shards/", StringComparison.Ordinal)).ToArray();
            foreach ((string path, _) in files)
            {
                disk.Names.Change(new(path, null, null));
            }
        }
    }

    private void KillAll()
    {
        foreach (SimNode node in _cluster.Nodes.Where(node => node.IsStarted))
        {
            node.Kill(losesPower: false);
        }
    }

    private async Task RestartAsync(params SimSnapshot[] restored)
    {
        KillAll();
        Array.ForEach(restored, snapshot => snapshot.Restore());
        await _cluster.StartAllAsync(Timeout);
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
    }

    // The delay lets healing do all that it can without the remaining drives.
    private async Task AcceptAsync(params SimDisk[] disks)
    {
        KillAll();
        await SimDriveSet.AcceptAsync(disks, _world.Root);
        await RestartAsync();
        await _world.DelayAsync(TimeSpan.FromSeconds(10));
    }

    // In the end, the former holders have dropped their copies.
    private async Task AwaitRecoveryAsync()
    {
        await AwaitAsync(() => new ClusterLayout(_cluster).IsAtRest()
            && _cluster.Nodes.SelectMany(node => node.Bays).All(bay => bay.Drive is { Status.IsVoting: true, IsRetaining: false }));
        Assert.All(_former, disk => Assert.Empty(disk.Tables.Table(IndexFamily.Shards)));
    }

    private async Task AwaitAsync(Func<bool> condition) =>
        Assert.True(await _cluster.TryAwaitAsync(condition, Timeout), _cluster.Condition());

    private async Task<IReadOnlyList<LostVersion>> ListLostAsync() =>
        (await _cluster.Nodes[0].CallAsync(store => store.Lost.ListAsync(null, 10, default))).Versions;

    // The delay lets the marks cover the write.
    private async Task<Content> PutAsync(int key, int size)
    {
        Content content = _contents.Create(size);
        using SimBody body = new(_world, _world.Random, content, breaks: false);
        PutRequest request = new() { Bucket = Bucket, Key = _keys[key] };
        Assert.True((await _cluster.Nodes[0].CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        await _world.DelayAsync(Disasters.MarkDelay);
        return content;
    }

    private async Task AssertStoredAsync(int key, Content content)
    {
        Assert.Same(content, await ReadAsync(key));
        await AwaitAsync(() => new ShardCensus(_present).HasAllShards(content));
    }

    private Task<Content?> ReadAsync(int key) => _cluster.Nodes[0].CallAsync(async store =>
    {
        ObjectResult<ObjectReader> opened = await store.OpenAsync(Bucket, _keys[key], null, default);
        if (opened.Error == ObjectError.NoSuchKey)
        {
            return null;
        }

        await using ObjectReader reader = opened.Value!;
        Content? content = _contents.Find(reader.Description.ETag);
        await new ObjectComparison(_world, _world.Random, _contents).CompareAsync(_keys[key], reader, content!, 0, content!.Bytes.Length);
        return content;
    });
}
