using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Stores.Mutations;

/// <summary>A deliberate fault of the protocol, put in between the store and its drives. The swarm must find it.</summary>
/// <remarks>
/// Purpose: proof that the simulation sees what it is there to see. Only "ack-at-k" needs a switch in the product.
/// What they stand for: the mutations of the protocol's model that can be made from below the object layer.
/// </remarks>
internal sealed record StoreMutation(string Name)
{
    public static StoreMutation None { get; } = new("none");

    public static IReadOnlyList<StoreMutation> All { get; } =
    [
        None,
        new("ack-early") { Spoil = disk => disk.AcknowledgesEarly = true },
        new("drop-old") { Begin = () => (drive, _) => new DroppingDrive(drive) },
        new("trust-pending") { Begin = () => (drive, _) => new TrustingDrive(drive) },
        new("no-promise") { Begin = () => (drive, _) => new PromiselessDrive(drive) },
        new("hasty-recovery") { Begin = () => (drive, _) => new HastyDrive(drive) },
        new("no-floor") { NeedsLateReads = true, Begin = () => (drive, _) => new FloorlessDrive(drive) },
        new("blind-heal") { Begin = BeginBlindHealing },
        new("small-quorum") { Begin = () => (drive, number) => number == 0 ? new LyingDrive(drive) : drive },
        new("note-at-accept") { Begin = () => (drive, _) => new EagerNotesDrive(drive) },
        new("trust-snapshot") { NeedsSnapshots = true, Spoil = disk => disk.HidesRestores = true },
        new("half-joint") { Distort = LayoutMistakes.HideJointPositions },
        new("no-fence") { HasNoFence = true },
        new("blind-finish") { SkipWork = LayoutMistakes.FinishMoves },
        new("skip-copy") { SkipWork = LayoutMistakes.FinishJointStage },
        new("early-quorums") { Distort = LayoutMistakes.UseNewQuorumsEarly },
        new("late-quorums") { Distort = LayoutMistakes.KeepOldQuorums },
        new("early-erase") { ErasesEarly = true },
        new("ack-at-k") { WaitsForSpareShards = false },
    ];

    /// <summary>A restored drive is erased before its rebuild.</summary>
    public bool ErasesEarly { get; private init; }

    /// <summary>If false, the nodes of a cluster acknowledge a write that has only k shards.</summary>
    public bool WaitsForSpareShards { get; private init; } = true;

    /// <summary>Returns the progress of the layout as the coordinator with that number sees it.</summary>
    public Func<int, LayoutProgress, LayoutProgress> Distort { get; private init; } = (_, progress) => progress;

    /// <summary>Drives take calls of all epochs, and say otherwise.</summary>
    public bool HasNoFence { get; private init; }

    /// <summary>It shows in reads alone whose answers are of different times.</summary>
    public bool NeedsLateReads { get; private init; }

    /// <summary>It shows only if disks go back in time.</summary>
    public bool NeedsSnapshots { get; private init; }

    /// <summary>Returns the layout that takes effect in place of one that was just agreed.</summary>
    public Func<StoreLayout, StoreLayout> SkipWork { get; private init; } = layout => layout;

    /// <summary>Once per run: what puts the fault between the store and the drive with that number.</summary>
    public Func<Func<IDrive, int, IDrive>> Begin { get; private init; } = () => (drive, _) => drive;

    /// <summary>Puts the fault below the drive.</summary>
    public Action<SimDisk> Spoil { get; private init; } = _ => { };

    /// <summary>A fault of one scenario, which the swarm does not know.</summary>
    public static StoreMutation Of(Func<IDrive, IDrive> wrap) => Of((drive, _) => wrap(drive));

    /// <summary>The same by the number of the drive.</summary>
    public static StoreMutation Of(Func<IDrive, int, IDrive> wrap) => new("scenario") { Begin = () => wrap };

    public static StoreMutation? Find(string name) => All.FirstOrDefault(m => m.Name == name);

    private static Func<IDrive, int, IDrive> BeginBlindHealing()
    {
        HashSet<(RegisterKey Key, VersionId Slot, Ballot Ballot)> chosen = [];
        return (drive, _) => new BlindHealingDrive(drive, chosen);
    }
}
