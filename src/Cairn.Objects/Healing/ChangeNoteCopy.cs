using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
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
    public static async ValueTask<bool> TryBringAsync(
        StoreEngine engine, IEnumerable<DriveHandle> sources, DriveHandle target, CancellationToken cancellationToken)
    {
        Ballot end = engine.Clock.Next();
        foreach (DriveHandle source in sources)
        {
            Ballot after = Ballot.Zero;
            while (after < end)
            {
                cancellationToken.ThrowIfCancellationRequested();
                DriveResult<IReadOnlyList<ChangeNote>> page = await source.ListNotesAsync(after, PageSize);
                if (page.Fault == DriveFault.NotFound || page is { IsOk: true, Value.Count: 0 })
                {
                    break;
                }

                if (!page.IsOk || await target.AddNotesAsync(page.Value) != DriveFault.None)
                {
                    return false;
                }

                after = page.Value[^1].Ballot;
            }
        }

        return true;
    }
}
