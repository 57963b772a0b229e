using Cairn.Cluster.Transport;

namespace Cairn.Objects.Layout;

/// <summary>The steps in which the erasure code changes, each a new epoch. This class is pure.</summary>
/// <remarks>
/// Invariants: a stage ends only when the floor has reached its first epoch, so coordinators of at most two
/// neighboring stages are active at once. The caller must know that every drive enforces that floor.
/// See: docs/design/code-change.md.
/// </remarks>
internal static class CodeSteps
{
    /// <summary>Begins a change. Every node must support ProtocolRange.WithCodeChanges.</summary>
    /// <param name="layout">The present layout, at rest.</param>
    /// <param name="drives">The drives of the next layout.</param>
    /// <param name="code">The new codes.</param>
    /// <param name="table">The table at the new width. Each partition begins with the drives that it has now.</param>
    /// <param name="target">The table to which positions then move, or empty.</param>
    /// <exception cref="ArgumentException">The layout is changing, or the code is narrower or invalid.</exception>
    public static StoreLayout Begin(
        StoreLayout layout, IReadOnlyList<LayoutDrive> drives, CodeChoice code, ushort[] table, ReadOnlyMemory<ushort> target)
    {
        if (layout.IsChanging)
        {
            throw new ArgumentException(
                "The erasure code cannot change while another layout change is in progress. "
                + "Wait until 'cairn admin layout show' reports that the layout is at rest.");
        }

        if (code.Width < layout.Width)
        {
            throw new ArgumentException(
                $"Each object has {layout.Width} shards, and that number cannot be reduced. "
                + $"Choose a code with at least {layout.Width} shards, or copy the data to a new store.");
        }

        LayoutProgress progress = layout.Progress with
        {
            HasBegun = true,
            Target = target,
            CodeEpoch = layout.Epoch + 1,
            CodeChange = new CodeChange(
                layout.Standard, layout.ReducedRedundancy, CodeChangeStage.Announced, layout.Epoch + 1),
        };
        StoreLayout next = layout.WithCode(drives, code, table, progress, ProtocolRange.WithCodeChanges);
        for (int partition = 0; partition < StoreLayout.PartitionCount; partition++)
        {
            ReadOnlySpan<ushort> widened = next.DrivesOf(partition);
            if (!widened.StartsWith(layout.DrivesOf(partition)) || widened.ToArray().Distinct().Count() != code.Width)
            {
                throw new ArgumentException($"Partition {partition} must keep its drives and gain only other drives.");
            }
        }

        return next;
    }

    /// <summary>Records that the work of the present stage is complete for these partitions.</summary>
    public static StoreLayout MarkDone(StoreLayout layout, IEnumerable<int> partitions)
    {
        CodeChange change = layout.CodeChange!;
        return With(layout, change with { Done = change.Done.Union(partitions) });
    }

    /// <summary>Whether the layout allows the present stage to end.</summary>
    /// <remarks>
    /// Moves come first, so that re-encoded shards are spread as the plan says. The first stage has no work of its own.
    /// </remarks>
    public static bool CanAdvance(StoreLayout layout) =>
        layout is { CodeChange: { } change, IsMoving: false, IsStopped: false }
        && layout.Progress.Floor >= change.Since
        && (change.Stage == CodeChangeStage.Announced || change.Done.Count == StoreLayout.PartitionCount);

    /// <summary>Begins the next stage, or ends the change after the last one.</summary>
    /// <exception cref="ArgumentException">The present stage is not complete.</exception>
    public static StoreLayout Advance(StoreLayout layout)
    {
        if (!CanAdvance(layout))
        {
            throw new ArgumentException($"The change of the erasure code cannot advance in epoch {layout.Epoch}.");
        }

        CodeChange change = layout.CodeChange!;
        if (change.Stage == CodeChangeStage.Joint)
        {
            return With(layout, null);
        }

        return With(layout, change with { Stage = change.Stage + 1, Since = layout.Epoch + 1, Done = [] });
    }

    private static StoreLayout With(StoreLayout layout, CodeChange? change) =>
        layout.Next(layout.Drives, [.. layout.Table.Span], layout.Progress with { CodeChange = change });
}
