using System.Globalization;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>Plans what a change of the layout moves where: as little as leads to fair shares.</summary>
/// <remarks>
/// Purpose: pure, so that a dry run and the real one come to the same.
/// Steps: (1) the drives as they are to be; (2) their fair shares; (3) positions go from drives that hold too much to
/// drives that hold too little, one at a time, each time the one that helps the spread over zones and nodes most; (4)
/// where the spread is in the way of every such move, through a third drive; (5) if the erasure code changes, the
/// drives that are new to a partition are put in order, and the added positions start on their final drives.
/// Invariants: drives of a partition are distinct; no partition is spread worse than it was, unless its drive leaves
/// and nothing better is there; a drive never gets a partition that it has yet to drop.
/// </remarks>
public static class ChangePlanner
{
    /// <exception cref="ArgumentException">The change contradicts the layout, or leaves too few drives.</exception>
    public static LayoutPlan Plan(StoreLayout layout, LayoutChange change)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ArgumentNullException.ThrowIfNull(change);
        LayoutDrive[] drives = ChangeDrives(layout, change); // (1)
        CodeChoice code = change.Code ?? CodeChoice.Of(layout);
        bool isRecoded = code != CodeChoice.Of(layout);
        if (isRecoded)
        {
            CheckCode(layout, code, drives);
        }
        else if (drives.Count(drive => drive.Duty == LayoutDuty.Active) < layout.Width)
        {
            throw new ArgumentException(
                $"Each object in this store is spread over {layout.Width} drives, but the change would leave fewer drives than that.");
        }

        ushort[] present = AddedPositions.Widen(layout.TableAhead(), code.Width);
        int[] fair = FairShares.Of(drives, code.Width); // (2)
        ShareBalance balance = new(layout, drives, present, fair);
        balance.Run(); // (3), (4)
        ushort[] target = balance.Table;
        ushort[] start = present;
        StoreLayout next;
        if (isRecoded)
        {
            target = AddedPositions.Arrange(present, target, drives); // (5)
            start = [.. present.Select((drive, index) => drive == ShareBalance.Vacant ? target[index] : drive)];
            next = CodeSteps.Begin(layout, drives, code, start, TargetOf(start, target));
        }
        else
        {
            LayoutProgress progress = layout.Progress with { Target = TargetOf(layout.Table.Span, target) };
            next = layout.Next(drives, [.. layout.Table.Span], progress);
        }

        return new LayoutPlan(
            layout.Epoch,
            change.IsCodeFixed is { } isFixed ? next.WithCodeFixed(isFixed) : next,
            MovesOf(code.Width, start, target),
            [.. fair.Select((share, drive) => new DriveShare(CountOf(present, drive), CountOf(target, drive), share))])
        {
            Present = layout,
        };
    }

    private static ReadOnlyMemory<ushort> TargetOf(ReadOnlySpan<ushort> table, ushort[] target) =>
        table.SequenceEqual(target) ? default : target;

    private static void CheckCode(StoreLayout layout, CodeChoice code, LayoutDrive[] drives)
    {
        if (layout.IsChanging)
        {
            throw new ArgumentException(
                "The erasure code cannot change while another layout change is in progress. "
                + "Wait until 'cairn admin layout show' reports that it has ended.");
        }

        if (code.Width < layout.Width)
        {
            throw new ArgumentException(
                $"The code {code} has {code.Width} shards, but this store has {layout.Width} ({layout.Standard}), "
                + $"and that number cannot be reduced. Choose a code with at least {layout.Width} shards, "
                + "or copy the data to a new store.");
        }

        if (code.Width > WidthTable.MaxWidth)
        {
            throw new ArgumentException(
                $"The code {code} has {code.Width} shards. Choose a code with at most {WidthTable.MaxWidth}.");
        }

        if (code.StandardParity > code.Width / 2)
        {
            throw new ArgumentException(
                $"The code {code} has more parity shards than data shards. "
                + $"With {code.Width} shards, choose at most {code.Width / 2} parity shards.");
        }

        int active = drives.Count(drive => drive.Duty == LayoutDuty.Active);
        if (active < code.Width)
        {
            throw new ArgumentException(
                $"The code {code} needs {code.Width} drives, but the store would have {active}. "
                + "Add drives, or choose a code with fewer shards.");
        }
    }

    /// <summary>Returns the drives as they are after the change.</summary>
    /// <exception cref="ArgumentException">The change contradicts the layout.</exception>
    internal static LayoutDrive[] ChangeDrives(StoreLayout layout, LayoutChange change)
    {
        foreach (DriveId named in change.Drained.Concat(change.Kept).Concat(change.Weights.Keys))
        {
            LayoutDrive known = layout.Drives.FirstOrDefault(drive => drive.Id == named)
                ?? throw new ArgumentException($"Drive {named} is not part of this store.");
            if (known.Duty == LayoutDuty.Left)
            {
                throw new ArgumentException($"Drive {named} has left this store. Reformat it to add it again.");
            }
        }

        foreach (LayoutDrive added in change.Added)
        {
            if (layout.HasHad(added.Id))
            {
                throw new ArgumentException($"Drive {added.Id} cannot be added: it is or was part of this store.");
            }
        }

        foreach ((string node, _) in change.Zones)
        {
            if (layout.Drives.Concat(change.Added).All(drive => drive.Node != node))
            {
                throw new ArgumentException($"There is no node {node}.");
            }
        }

        if (change.Weights.FirstOrDefault(pair => pair.Value < 1) is { Key: var light } && light != default)
        {
            throw new ArgumentException(string.Create(
                CultureInfo.InvariantCulture, $"The weight of drive {light} must be at least 1."));
        }

        return [.. layout.Drives.Concat(change.Added).Select(drive => drive with
        {
            Duty = change.Drained.Contains(drive.Id) ? LayoutDuty.Leaving
                : change.Kept.Contains(drive.Id) ? LayoutDuty.Active
                : drive.Duty,
            Weight = change.Weights.GetValueOrDefault(drive.Id, drive.Weight),
            Zone = change.Zones.GetValueOrDefault(drive.Node, drive.Zone),
        })];
    }

    private static PartitionMove[] MovesOf(int width, ushort[] present, ushort[] target) =>
    [
        .. Enumerable.Range(0, target.Length)
            .Where(index => present[index] != target[index])
            .Select(index => new PartitionMove(index / width, index % width, present[index], target[index])),
    ];

    private static int CountOf(ushort[] table, int drive) => table.AsSpan().Count((ushort)drive);
}
