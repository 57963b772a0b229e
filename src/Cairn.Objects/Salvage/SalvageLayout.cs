using Cairn.Cluster.Agreement;
using Cairn.Drives.Marks;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>The places of the salvaged drives, according to the newest layout on any of them.</summary>
/// <remarks>Salvage finds shards without a layout. It needs one only to know what a drive's silence proves.</remarks>
internal sealed class SalvageLayout(IReadOnlyList<SalvageDrive> drives, Dictionary<SalvageDrive, StoreLayout> own)
{
    private readonly StoreLayout? _newest = own.Values.MaxBy(layout => layout.Epoch);

    public IReadOnlyList<SalvageDrive> Drives => drives;

    /// <summary>For each drive that is an older copy of itself, the drives that remember a later state of it.</summary>
    public ILookup<SalvageDrive, SalvageDrive> Accusers { get; } = Relate(drives, (one, other) => other.Accuses(one));

    /// <summary>For each drive, those that have run in another copy of the store.</summary>
    public ILookup<SalvageDrive, SalvageDrive> Rivals { get; } =
        Relate(drives, (one, other) => one.HasForkedFrom(other));

    public IReadOnlyList<QuorumRule> Rules => _newest?.QuorumRules ?? [];

    public bool IsLost => _newest is null;

    public bool HasOneDrive => _newest?.Drives.Count(member => member.Duty != LayoutDuty.Left) == 1;

    /// <exception cref="InvalidDataException">The drives belong to different stores.</exception>
    public static async Task<SalvageLayout> ReadAsync(
        IReadOnlyList<SalvageDrive> drives, CancellationToken cancellationToken)
    {
        Dictionary<SalvageDrive, StoreLayout> layouts = [];
        Dictionary<DeploymentId, string> stores = [];
        foreach (SalvageDrive drive in drives)
        {
            try
            {
                if (await drive.ReadDocumentAsync(DriveAcceptorStore.Document, cancellationToken) is { } bytes
                    && AgreementCodec.DecodeState(bytes).Document is { Version: > 0 } document)
                {
                    layouts[drive] = LayoutCodec.Decode(document.Content);
                    stores.TryAdd(document.Deployment, drive.Folder);
                }
            }
            catch (Exception failure) when (failure is DriveIoException or InvalidDataException)
            {
                // Other drives have copies. Without any, no partition counts as covered.
            }
        }

        if (stores.Count > 1)
        {
            throw new InvalidDataException(
                $"{string.Join(" and ", stores.Values)} belong to different stores. Salvage one store at a time.");
        }

        return new SalvageLayout(drives, layouts);
    }

    public bool HasLeft(SalvageDrive drive) =>
        _newest?.Drives.Any(member => member.Id == drive.Id && member.Duty != LayoutDuty.Left) == false;

    public bool IsMember(SalvageDrive drive, int partition) =>
        _newest is null || FindPosition(_newest, drive, partition) is not null;

    /// <summary>Returns the index that the drive's shards of a partition had when the drive was last used.</summary>
    public int? GuessShardIndex(SalvageDrive drive, int partition) =>
        (own.GetValueOrDefault(drive) ?? _newest) is { } layout ? FindPosition(layout, drive, partition) : null;

    /// <summary>
    /// Whether some of the drives, which must be complete, overlap every write quorum of a partition.
    /// </summary>
    public bool HasReadQuorum(IEnumerable<SalvageDrive> readers, int partition) =>
        Rules is [var rule, ..]
        && readers.Select(drive => FindVote(drive, partition)).OfType<int>().Distinct().Count() >= rule.Read;

    public SlotWitness Describe(SalvageDrive drive, int partition, IReadOnlyList<RegisterEntry> entries) => new(entries)
    {
        Vote = FindVote(drive, partition),
        IsOutdated = drive.Index!.IsRestored || !IsMember(drive, partition) || Rivals.Contains(drive),
        HasRival = Rivals.Contains(drive),
        Epoch = own.GetValueOrDefault(drive)?.Epoch ?? 0,
        Highest = drive.Index.Highest,
        Forgotten = drive.Index.Forgotten,
    };

    // A drive that a position is moving to, and a position that a change of the code adds, are still being filled.
    private int? FindVote(SalvageDrive drive, int partition)
    {
        bool isCurrent = drive.IsComplete && !Accusers.Contains(drive) && !Rivals.Contains(drive);
        if (_newest is null || !isCurrent || FindPosition(_newest, drive, partition) is not { } position)
        {
            return null;
        }

        bool isFilled =
            position < Rules[0].Width && _newest.Drives[_newest.DrivesOf(partition)[position]].Id == drive.Id;
        return isFilled ? position : null;
    }

    private static ILookup<SalvageDrive, SalvageDrive> Relate(
        IReadOnlyList<SalvageDrive> all, Func<Testimony, Testimony, bool> holds) =>
        (from drive in all
         from other in all
         where drive.Index?.Testimony is { } first && other.Index?.Testimony is { } second && holds(first, second)
         select (drive, other)).ToLookup(pair => pair.drive, pair => pair.other);

    private static int? FindPosition(StoreLayout layout, SalvageDrive drive, int partition)
    {
        for (int position = 0; position < layout.Width; position++)
        {
            if (layout.Drives[layout.DrivesOf(partition)[position]].Id == drive.Id
                || (layout.JointAt(partition, position) is { } joint && layout.Drives[joint.Arriving].Id == drive.Id))
            {
                return position;
            }
        }

        return null;
    }
}
