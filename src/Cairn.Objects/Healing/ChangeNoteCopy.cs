using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Brings a drive what others have noted for the change log.</summary>
/// <remarks>
/// Purpose: what healing brings to a drive makes no notes, or a new drive would announce every object again. Without a copy of
/// the notes, drives that are replaced one after the other would take away all notes of a change that the log lacks.
/// End: the target has long been taking writes when the copy begins, and notes them itself. So the copy need not go on behind the
/// notes that others make meanwhile, which would never end.
/// A note that comes twice, or late, does no harm: the log tells of the change once more at most.
/// </remarks>
internal static class ChangeNoteCopy
{
    private const int PageSize = 1000;

    /// <returns>Whether the drive has noted all that every one of the sources had when the copy began.</returns>
    public static ValueTask<bool> TryBringAsync(
        StoreEngine engine,
        IEnumerable<DriveHandle> sources,
        DriveHandle target,
        CancellationToken cancellationToken) =>
        TryCopyAsync(engine, sources, _ => [target], cancellationToken);

    /// <summary>Copies the notes of some partitions to all of their positions.</summary>
    /// <returns>Whether every note that existed when the copy began was copied.</returns>
    public static ValueTask<bool> TrySpreadAsync(
        StoreEngine engine, IReadOnlyDictionary<int, Partition> partitions, CancellationToken cancellationToken) =>
        TryCopyAsync(
            engine,
            partitions.Values.SelectMany(partition => partition.Drives)
                .Select(replica => replica.Members[0].Drive)
                .Distinct(),
            note => partitions.TryGetValue(StoreLayout.PartitionOf(note.Key), out Partition? partition)
                ? partition.Drives.Select(replica => replica.Members[0].Drive)
                : [],
            cancellationToken);

    private static async ValueTask<bool> TryCopyAsync(
        StoreEngine engine,
        IEnumerable<DriveHandle> sources,
        Func<ChangeNote, IEnumerable<DriveHandle>> targetsOf,
        CancellationToken cancellationToken)
    {
        Ballot end = engine.Clock.Next();
        foreach (DriveHandle source in sources)
        {
            Ballot after = Ballot.Zero;
            bool hasMore = true;
            while (hasMore)
            {
                cancellationToken.ThrowIfCancellationRequested();
                DriveResult<IReadOnlyList<ChangeNote>> page = await source.ListNotesAsync(after, PageSize);
                if (page.Fault == DriveFault.NotFound || page is { IsOk: true, Value.Count: 0 })
                {
                    break;
                }

                if (!page.IsOk)
                {
                    return false;
                }

                DriveFault[] faults = await Task.WhenAll(
                    from note in page.Value
                    from target in targetsOf(note)
                    where target != source
                    group note by target into notes
                    select notes.Key.AddNotesAsync([.. notes]).AsTask());
                if (faults.Any(fault => fault != DriveFault.None))
                {
                    return false;
                }

                // Notes from a wrong clock can be far above the end, however old they are.
                after = page.Value[^1].Ballot;
                hasMore = after < end || (page.Value.Count == PageSize && engine.Clock.IsAhead(after));
            }
        }

        return true;
    }
}
