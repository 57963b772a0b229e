using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>The nodes of a store write nothing for idle tables, and still know each other and back up every change.</summary>
[Trait("suite", "gate")]
public sealed class IdleTableTests
{
    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;
    private readonly List<string> _responding = [];

    public IdleTableTests() => _bucket = new MemoryBucket(_world.Root.Time);

    [Fact]
    public void Idle_nodes_write_nothing_and_still_notice_a_node_that_dies() => _world.Run(async () =>
    {
        (SimTableNode first, SimTableNode second) = (Start("first"), Start("second"));
        await WriteAsync(first, "row");
        await AssertQuietAsync(TimeSpan.FromHours(3));
        Assert.Equal("first=True second=True", await DescribeNodesAsync(first));

        await _world.DelayAsync(TimeSpan.FromHours(22));
        second.Process.Kill();
        _responding.Remove("second");
        await _world.DelayAsync(TimeSpan.FromSeconds(40));
        Assert.Equal("first=True second=False", await DescribeNodesAsync(first));

        first.Restart();
        await _world.DelayAsync(TimeSpan.FromSeconds(40));
        Assert.Equal("first=True second=False", await DescribeNodesAsync(first));
    });

    [Fact]
    public void A_node_announces_itself_for_as_long_as_a_separate_process_runs() => _world.Run(async () =>
    {
        SimTableNode inside = Start("inside");
        await WriteAsync(inside, "row");
        await _world.DelayAsync(TimeSpan.FromMinutes(5));
        SimTableNode outside = new(_world, _bucket, new TableOptions { NodeId = "outside" });
        await _world.DelayAsync(TimeSpan.FromMinutes(5));
        Assert.Equal("inside=True outside=True", await DescribeNodesAsync(outside));
        Assert.Equal("inside=True outside=True", await DescribeNodesAsync(inside));

        outside.Process.Kill();
        await AssertQuietAsync(TimeSpan.FromMinutes(10));
    });

    // Swapping the IDs changes which of the two creates the backups.
    [Theory]
    [InlineData("first", "second")]
    [InlineData("second", "first")]
    public void No_backup_is_skipped_beside_a_node_that_may_be_an_older_release(string insideId, string outsideId) => _world.Run(async () =>
    {
        await WriteAsync(Start(insideId), "row");
        await _world.DelayAsync(TimeSpan.FromMinutes(5));
        SimTableNode outside = new(_world, _bucket, new TableOptions { NodeId = outsideId });
        await _world.DelayAsync(TimeSpan.FromHours(2.5));

        IReadOnlyList<BackupDescription> backups = await outside.RunAsync(tables => tables.Backups.ListAsync(30, default));
        Assert.Equal([2, 1, 0], backups.Select(backup => (int)(backup.Time - SimTime.Epoch).TotalHours));
    });

    [Fact]
    public void A_backup_follows_each_change_and_each_midnight_and_the_state_before_a_change_is_kept() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await WriteAsync(node, "early");
        await _world.DelayAsync(TimeSpan.FromHours(20.5));
        await WriteAsync(node, "late");
        await _world.DelayAsync(TimeSpan.FromHours(7));

        IReadOnlyList<BackupDescription> backups = await node.RunAsync(tables => tables.Backups.ListAsync(30, default));

        // The last change is the compaction of the first day's two files.
        Assert.Equal([25, 24, 21, 0], backups.Select(backup => (int)(backup.Time - SimTime.Epoch).TotalHours));
    });

    [Fact]
    public void A_backup_is_overdue_only_when_a_change_or_a_new_day_has_waited() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await WriteAsync(node, "early");
        BackupDescription backup = await node.RunAsync(tables => tables.Backups.BackUpAsync(default));
        await _world.DelayAsync(TimeSpan.FromHours(5));
        await WriteAsync(node, "late");
        await _world.DelayAsync(TimeSpan.FromHours(1));
        Assert.False(await IsOverdueAsync());
        await _world.DelayAsync(TimeSpan.FromHours(1.5));
        Assert.True(await IsOverdueAsync());

        backup = await node.RunAsync(tables => tables.Backups.BackUpAsync(default));
        await _world.DelayAsync(TimeSpan.FromHours(18));
        Assert.False(await IsOverdueAsync());
        await _world.DelayAsync(TimeSpan.FromHours(1));
        Assert.True(await IsOverdueAsync());

        Task<bool> IsOverdueAsync() => node.RunAsync(tables => tables.Backups.IsOverdueAsync(backup, default));
    });

    private static Task<string> DescribeNodesAsync(SimTableNode asked) => asked.RunAsync(async tables =>
        string.Join(' ', (await tables.ListNodesAsync(default)).Select(node => $"{node.Id}={node.IsRunning}")));

    private SimTableNode Start(string id)
    {
        _responding.Add(id);
        return new(_world, _bucket, new TableOptions { NodeId = id }, _responding);
    }

    private Task<WriteReceipt> WriteAsync(SimTableNode node, string id) => node.RunAsync(tables =>
        tables.Writes.WriteAsync("t", [new(id, _world.Root.Time.GetUtcNow(), "{\"value\":1}"u8.ToArray())], null, default));

    private async Task AssertQuietAsync(TimeSpan duration)
    {
        await _world.DelayAsync(TimeSpan.FromMinutes(2));
        List<ListedObject> before = await _bucket.ListAllAsync("", default);
        await _world.DelayAsync(duration);
        Assert.Equal(before, await _bucket.ListAllAsync("", default));
    }
}
