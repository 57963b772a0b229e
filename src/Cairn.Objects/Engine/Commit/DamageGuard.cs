using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Refuses the requests that depend on a record which the only drive of a store has lost.</summary>
/// <remarks>
/// Purpose: with several drives, a drive abstains in its lost ranges, and the others decide. The only drive must vote,
/// or the store could neither list nor write. Its absent records therefore prove nothing there.
/// Uploads, parts and kept values are not guarded. Their absence makes a client repeat its work, but allows nothing.
/// Concurrency: any caller.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class DamageGuard(StoreEngine engine)
{
    private IReadOnlyList<DriveBay> _bays = [];
    private volatile LocalDrive? _damaged;

    /// <summary>The drives of this node, except the drained ones, whose damage is never repaired and affects no request.</summary>
    public IEnumerable<DriveBay> Bays =>
        _bays.Where(bay => !engine.Layout.Drives.Any(drive => drive.Id == bay.Id && drive.Duty == LayoutDuty.Left));

    /// <summary>The only drive of the store if it has lost ranges, and otherwise null.</summary>
    /// <remarks>A drive that has been closed stays here until it is open again, and then fails every check.</remarks>
    public LocalDrive? Damaged
    {
        get
        {
            if (engine.Layout.Width > 1)
            {
                return null;
            }

            for (int i = 0; i < _bays.Count; i++)
            {
                if (_bays[i].Drive is { Damage.IsEmpty: false } drive && drive.Damage.IsOnlyDrive())
                {
                    return _damaged = drive;
                }
            }

            return _damaged is { State: DriveState.Offline } closed && FindBay(closed.Id)?.Drive is null ? closed : null;
        }
    }

    /// <summary>Call this once, before the store serves.</summary>
    public void Watch(IReadOnlyList<DriveBay> bays)
    {
        _bays = bays;
        foreach (DriveBay bay in bays)
        {
            bay.IsOnlyDrive = () => IsOnly(bay.Id, engine.Layout.Drives);
        }
    }

    public DriveBay? FindBay(DriveId id) => _bays.FirstOrDefault(bay => bay.Id == id);

    /// <returns>None if the state is known, RecordDamaged if it is not, or ReadQuorumLost.</returns>
    public static async ValueTask<ObjectError> CheckAsync(LocalDrive damaged, RegisterKey key, VersionId? slot, bool isChange)
    {
        if (key.Space is RegisterSpace.Uploads or RegisterSpace.Parts or RegisterSpace.Fallbacks
            || damaged.Damage.FindBallot(key) is null)
        {
            return ObjectError.None;
        }

        DriveResult<bool> isUnknown = await damaged.IsUnknownAsync(key, slot, isChange);
        return !isUnknown.IsOk ? ObjectError.ReadQuorumLost : isUnknown.Value ? ObjectError.RecordDamaged : ObjectError.None;
    }

    /// <summary>Whether a register whose key begins with that of the prefix may be lost or outdated.</summary>
    public bool HasLostRange(RegisterKey prefix) =>
        Damaged is { } drive && drive.Damage.Ranges.Any(range => !range.IsOfStatus && range.Overlaps(prefix));

    /// <summary>Whether a listing must fail, because its caller acts on what is missing from it.</summary>
    /// <remarks>Listings of objects for clients go on, and so do the walks of background work.</remarks>
    public bool Refuses(ListRequest request) =>
        request is { Space: RegisterSpace.Documents or RegisterSpace.Changes, ShowsUndecided: false } or { IsStrict: true }
        && Damaged is { } drive
        && RegisterKey.Of(request.Space, request.Bucket, request.Prefix.Span) is var prefix
        && drive.Damage.Ranges.Any(range => !range.IsOfStatus && (range.IsOfHeads || request.AllVersions) && range.Overlaps(prefix));

    // Each batch of a drive asks this, so it avoids an enumerator.
    private static bool IsOnly(DriveId id, IReadOnlyList<LayoutDrive> drives)
    {
        for (int i = 0; i < drives.Count; i++)
        {
            if ((drives[i].Id == id) == (drives[i].Duty == LayoutDuty.Left))
            {
                return false;
            }
        }

        return true;
    }
}
