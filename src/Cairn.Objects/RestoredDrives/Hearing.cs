using Cairn.Drives.Marks;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Decides from the testimonies of the reachable drives which of them are outdated or clones.</summary>
/// <remarks>
/// Terms: a witness accuses a drive if it remembers a mark that the drive lacks. The drive disputes this if it accuses
/// the witness too, or if it has been in service since the two histories parted.
/// Rules: (1) A witness that a consistent majority disputes is refused, and its word counts for nothing. (2) A witness
/// that is out of service cannot stop a drive in service that accuses it. (3) Any other accusation stands.
/// Concurrency: the class is pure and immutable.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class Hearing
{
    private readonly LayoutDrive[] _members;
    private readonly Dictionary<DriveId, Testimony> _heard;
    private readonly Dictionary<(DriveId Witness, DriveId Drive), DriveMark> _accusations = [];

    // Maps each witness that is outvoted to one of the drives that dispute it.
    private readonly Dictionary<DriveId, DriveId> _outvoted = [];

    /// <param name="drives">The drives of the layout.</param>
    /// <param name="testimonies">If a drive testifies twice, its first testimony is used.</param>
    public Hearing(IEnumerable<LayoutDrive> drives, IEnumerable<Testimony> testimonies)
    {
        _members = [.. drives.Where(drive => drive.Duty != LayoutDuty.Left)];
        _heard = testimonies.DistinctBy(testimony => testimony.Drive).ToDictionary(testimony => testimony.Drive);
        foreach (Testimony witness in _heard.Values)
        {
            foreach (DriveMark mark in witness.Remembered.Where(mark => Find(mark.Drive)?.Lacks(mark) == true))
            {
                _accusations[(witness.Drive, mark.Drive)] = mark;
            }
        }

        // (1)
        foreach (DriveId witness in _accusations.Keys.Select(pair => pair.Witness).Distinct())
        {
            DriveId[] disputing = [.. _heard.Keys.Where(drive => Disputes(drive, witness))];
            DriveId[] consistent = [.. disputing.Where(drive => !disputing.Any(other => Accuses(other, drive)))];
            if (IsMajority(drive => consistent.Contains(drive)))
            {
                _outvoted[witness] = consistent[0];
            }
        }
    }

    /// <summary>Every drive of the layout has testified.</summary>
    public bool IsComplete => _members.All(drive => _heard.ContainsKey(drive.Id));

    /// <summary>A voting drive may lack chosen values, so a quorum without a value does not prove its deletion.</summary>
    public bool HasAcceptedDrive =>
        _members.Any(drive => Find(drive.Id) is { IsAccepted: true } && !IsSuspected(drive.Id));

    /// <summary>A drive is outdated or refused, or it was accepted and has not been merged yet.</summary>
    public bool IsRestoring => HasAcceptedDrive || _members.Any(drive => IsSuspected(drive.Id));

    /// <summary>Whether the drive is in service, and nothing speaks against it.</summary>
    public bool IsSound(DriveId drive) => Find(drive) is { Trust: DriveTrust.Trusted } && FindCharge(drive) is null;

    /// <summary>Whether the drive is outdated or refused.</summary>
    public bool IsSuspected(DriveId drive) =>
        Find(drive) is { Trust: DriveTrust.Outdated or DriveTrust.Refused } || FindCharge(drive) is not null;

    /// <summary>Returns the finding against a drive, with the highest mark of it that it lacks.</summary>
    public (DriveId Witness, DriveMark Proof, bool IsRefused)? FindCharge(DriveId drive)
    {
        DriveId[] witnesses =
            [.. FindWitnesses(drive).OrderByDescending(witness => _accusations[(witness, drive)].Count)];
        DriveMark proof = witnesses.Length > 0 ? _accusations[(witnesses[0], drive)] : new DriveMark(drive, 0, 0, 0);
        if (_outvoted.TryGetValue(drive, out DriveId disputing))
        {
            return (disputing, proof, true);
        }

        return witnesses.Length > 0 ? (witnesses[0], proof, false) : null;
    }

    /// <summary>Whether an earlier finding against a drive has proved wrong.</summary>
    /// <remarks>A witness that is absent or was emptied proves nothing, because only the evidence is gone.</remarks>
    public bool Clears(DriveId drive, DriveId witness)
    {
        if (FindCharge(drive) is not null || (IsRefused(drive) && _heard.Keys.Any(other => Accuses(drive, other))))
        {
            return false;
        }

        return IsRefused(witness) || (IsComplete && Find(witness)?.Remembered.Any(mark => mark.Drive == drive) == true);
    }

    /// <summary>Whether the drive and a witness accuse each other, so that they ran in different copies of the store.</summary>
    public bool HasRival(DriveId drive) => FindWitnesses(drive).Any(witness => Accuses(drive, witness));

    /// <summary>Whether the drive may hold acknowledged writes that the drives in service never saw.</summary>
    public bool MayHoldOwnWrites(DriveId drive) =>
        HasRival(drive) || (FindWitnesses(drive).Any(witness => Disputes(drive, witness)) && !IsMajority(IsSound));

    /// <summary>Whether a drive that has not testified remembers a mark that one of the others lacks.</summary>
    public bool IsContradictedBy(Testimony absent) => _heard.Values.Any(absent.Accuses);

    private Testimony? Find(DriveId drive) => _heard.GetValueOrDefault(drive);

    private bool Accuses(DriveId witness, DriveId drive) => _accusations.ContainsKey((witness, drive));

    private bool IsRefused(DriveId drive) => _outvoted.ContainsKey(drive) || Find(drive) is { Trust: DriveTrust.Refused };

    private bool Disputes(DriveId drive, DriveId witness) =>
        _accusations.TryGetValue((witness, drive), out DriveMark mark)
        && _heard[drive].Trust != DriveTrust.Refused
        && (Accuses(drive, witness) || _heard[drive].HasDiverged(mark));

    // (2) and (3)
    private IEnumerable<DriveId> FindWitnesses(DriveId drive) => _heard.Keys.Where(witness =>
        Accuses(witness, drive)
        && !IsRefused(witness)
        && !(Accuses(drive, witness)
            && _heard[drive].Trust == DriveTrust.Trusted
            && _heard[witness].Trust != DriveTrust.Trusted));

    // A machine is cloned as a whole, so each node has one vote, however many drives it has.
    private bool IsMajority(Func<DriveId, bool> agrees)
    {
        IGrouping<string, DriveId>[] nodes = [.. _members.GroupBy(drive => drive.Node, drive => drive.Id)];
        return 2 * nodes.Count(node => 2 * node.Count(agrees) > node.Count()) > nodes.Length;
    }
}
