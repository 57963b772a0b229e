using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Rebalance;

/// <summary>Names what holds up a change of the erasure code, in words that follow "waiting for".</summary>
internal sealed class CodeObstacles
{
    private readonly StoreLayout _layout;
    private readonly DriveHandle[] _drives;

    public CodeObstacles(StorePlacement placement)
    {
        _layout = placement.Layout;
        _drives = [.. placement.Drives.Where(drive => _layout.Table.Span.Contains((ushort)drive.Index))];
        Nodes = [.. _drives.Select(NodeOf).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>The drives that hold a position.</summary>
    public IReadOnlyList<DriveHandle> Drives => _drives;

    /// <summary>The nodes of those drives, by name.</summary>
    public IReadOnlyList<string> Nodes { get; }

    public string? FindSilentNode(IReadOnlyList<NodeStanding> standings) => Nodes
        .Except(standings.Select(standing => standing.Node))
        .Select(node => $"node {node}, which does not respond; start it, or drain its drives")
        .FirstOrDefault();

    /// <summary>Finds a node whose drives may still accept calls from before the stage.</summary>
    public string? FindUnfencedNode(IReadOnlyList<NodeStanding> standings) => Nodes
        .Except(standings.Where(node => node.Floor >= _layout.CodeChange!.Since).Select(node => node.Node))
        .Select(node => $"node {node}, which has not finished the requests that began before this stage")
        .FirstOrDefault();

    public string? FindUnusableDrive() => _drives.FirstOrDefault(drive => drive.State != DriveState.Online) switch
    {
        null => null,
        { State: DriveState.Recovering } drive => $"the rebuild of {NameOf(drive)}",
        DriveHandle drive => $"{NameOf(drive)}, which is offline or has failed; bring it back, replace it or drain it",
    };

    public async ValueTask<string?> FindFullDriveAsync()
    {
        DriveResult<DriveUsage>[] usages = await Task.WhenAll(_drives.Select(drive => drive.StatAsync().AsTask()));
        int full = Array.FindIndex(usages, usage => usage is { IsOk: true, Value.IsFull: true });
        return full < 0 ? null : $"free space on {NameOf(_drives[full])}; delete data, or enlarge the drive";
    }

    private string NodeOf(DriveHandle drive) => _layout.Drives[drive.Index].Node;

    private string NameOf(DriveHandle drive) => $"drive {drive.Id} of node {NodeOf(drive)}";
}
