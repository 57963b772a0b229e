using System.Diagnostics.CodeAnalysis;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>Which drives make up the store, and which of them hold which partition.</summary>
/// <remarks>
/// Purpose: placement is a document that is stored, not the arithmetic of a command line, so that drives can be
/// replaced and added one at a time. Invariants: W + R = n + 1; W &gt; n/2. Immutable; a change is a new epoch.
/// </remarks>
public sealed class StoreLayout
{
    /// <summary>Fixed for ever: keys are placed by it.</summary>
    public const int PartitionCount = PartitionFilter.PartitionCount;

    private readonly ushort[] _table;

    internal StoreLayout(
        long epoch, IReadOnlyList<LayoutDrive> drives, int width, int standardParity, int reducedParity, ushort[] table)
    {
        Epoch = epoch;
        Drives = drives;
        Width = width;
        Standard = CodeOf("STANDARD", width, standardParity);
        ReducedRedundancy = CodeOf("REDUCED_REDUNDANCY", width, reducedParity);
        _table = table;
        NodeCount = drives.Where(drive => drive.Duty == LayoutDuty.Active).DistinctBy(drive => drive.Node).Count();
        Validate();
    }

    /// <summary>Creates the layout of the next epoch. It inherits everything else, except for the former voters.</summary>
    private StoreLayout(StoreLayout previous, IReadOnlyList<LayoutDrive> drives, ushort[] table, LayoutProgress progress)
        : this(previous.Epoch + 1, drives, previous.Width, previous.StandardParity, previous.ReducedParity, table)
    {
        LeastVersion = previous.LeastVersion;
        IsNew = previous.IsNew;
        Voters = previous.Voters;
        Progress = progress;
        Former = previous.Former;
    }

    /// <summary>Rises with every change.</summary>
    public long Epoch { get; }

    /// <summary>
    /// The oldest version of the messages between nodes whose programs know all kinds of records in the store; 0: every one does.
    /// </summary>
    public byte LeastVersion { get; internal init; }

    /// <summary>True from the creation of the store until its first node has closed the tables bucket, or decided not to.</summary>
    public bool IsNew { get; internal init; }

    /// <summary>How far a change has come that moves partitions.</summary>
    internal LayoutProgress Progress
    {
        get;
        init
        {
            field = value;
            ValidateProgress();
        }
    } = LayoutProgress.None;

    /// <summary>
    /// In whose name calls are made by this layout. 0 as long as no administrator changed anything, which needs no fence and
    /// which nodes of the first release understand. Never again after that: drives remember the newest epoch.
    /// </summary>
    internal long CallEpoch => Progress.HasBegun ? Epoch : 0;

    /// <summary>Partitions are moving, or the erasure code is changing.</summary>
    public bool IsChanging => IsMoving || CodeChange is not null;

    /// <summary>Partitions are on their way, or have yet to leave their former drives.</summary>
    public bool IsMoving => !Progress.Target.IsEmpty || Progress.Joints.Count > 0 || Progress.Leftovers.Count > 0;

    /// <summary>The change of the erasure code that is in progress, or null.</summary>
    public CodeChange? CodeChange => Progress.CodeChange;

    /// <summary>An administrator has stopped the change: no more moves are begun.</summary>
    public bool IsStopped => Progress.IsStopped;

    /// <summary>Positions of partitions that are not yet where the change leads to, those on their way included.</summary>
    public int PositionsLeft
    {
        get
        {
            ReadOnlySpan<ushort> target = Progress.Target.Span;
            int left = 0;
            for (int index = 0; index < target.Length; index++)
            {
                left += _table[index] != target[index] ? 1 : 0;
            }

            return left;
        }
    }

    /// <summary>Drives whose places others took, the last one last. None of them comes back.</summary>
    /// <remarks>
    /// What it holds is of another time: it would vote as if it had never been away. And nodes that heard late of its
    /// successor have noted for it what the successor missed.
    /// </remarks>
    public IReadOnlyList<FormerDrive> Former
    {
        get;
        internal init
        {
            field = value;
            ValidateFormer();
        }
    } = [];

    /// <summary>All drives; a drive's index in this list is its number in the partition table.</summary>
    public IReadOnlyList<LayoutDrive> Drives { get; }

    /// <summary>The number of nodes that have active drives.</summary>
    internal int NodeCount { get; }

    /// <summary>The nodes that vote on the layout.</summary>
    /// <remarks>Null given: those of the drives.</remarks>
    [AllowNull]
    internal IReadOnlyList<string> Voters
    {
        get => field ??= [.. Drives.Select(drive => drive.Node).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        init;
    }

    /// <summary>The voters before this layout, if they were others: they have to agree to it, too. Otherwise empty.</summary>
    internal IReadOnlyList<string> FormerVoters { get; init; } = [];

    /// <summary>n: drives per partition.</summary>
    public int Width { get; }

    /// <summary>Parity shards of an object of the class STANDARD: so many of its drives may be lost.</summary>
    public int StandardParity => Standard.ParityShards;

    /// <summary>Parity shards of an object of the class REDUCED_REDUNDANCY.</summary>
    public int ReducedParity => ReducedRedundancy.ParityShards;

    /// <summary>The code of the class STANDARD. While the code is changing, this is the new one.</summary>
    public ErasureCode Standard { get; }

    /// <summary>The code of the class REDUCED_REDUNDANCY. While the code is changing, this is the new one.</summary>
    public ErasureCode ReducedRedundancy { get; }

    /// <summary>The rules that every quorum must satisfy, the older one first. Only the joint stage has two.</summary>
    internal IReadOnlyList<QuorumRule> QuorumRules => CodeChange switch
    {
        null => [QuorumRule.Of(Standard)],
        { Stage: CodeChangeStage.Joint } => [QuorumRule.Of(CodeChange.OldStandard), QuorumRule.Of(Standard)],
        _ => [QuorumRule.Of(CodeChange.OldStandard)],
    };

    /// <summary>The number of drives that must hold new data before it is acknowledged: the write quorum of its code.</summary>
    internal int LeastHolders =>
        CodeChange is { Stage: CodeChangeStage.Announced } ? WidthTable.WriteQuorumFor(CodeChange.OldStandard) : WriteQuorum;

    /// <summary>Returns the code with which new data of a storage class is written, or null for an unknown class.</summary>
    internal ErasureCode? FindWriteCode(string storageClass)
    {
        CodeChange? announced = CodeChange is { Stage: CodeChangeStage.Announced } ? CodeChange : null;
        return storageClass switch
        {
            StorageClasses.Standard => announced?.OldStandard ?? Standard,
            StorageClasses.ReducedRedundancy => announced?.OldReduced ?? ReducedRedundancy,
            _ => null,
        };
    }

    /// <summary>W: accepts that make a value chosen, where its data does not ask for more.</summary>
    /// <remarks>While the code is changing, QuorumRules apply instead.</remarks>
    internal int WriteQuorum => WidthTable.WriteQuorumFor(Standard);

    /// <summary>R: answers that are sure to include a drive of every write quorum.</summary>
    internal int ReadQuorum => Width - WriteQuorum + 1;

    internal ReadOnlyMemory<ushort> Table => _table;

    /// <summary>Indexes into Drives, by position (which is the shard index).</summary>
    internal ReadOnlySpan<ushort> DrivesOf(int partition) => _table.AsSpan(partition * Width, Width);

    /// <summary>The node has drives that hold something, or are to.</summary>
    public bool HasNode(string node) => Drives.Any(drive => drive.Node == node && drive.Duty != LayoutDuty.Left);

    /// <summary>What fails together with the node; empty: nothing, or it is no part of the store.</summary>
    internal string ZoneOf(string node) => Drives.LastOrDefault(drive => drive.Node == node)?.Zone ?? "";

    /// <summary>The number of partitions of which the drive holds a shard.</summary>
    public int CountPartitions(DriveId id) => _table.AsSpan().Count((ushort)Drives.ToList().FindIndex(drive => drive.Id == id));

    /// <summary>The drive has the place of another one, which may have voted.</summary>
    public bool IsSuccessor(DriveId id) => Former.Any(former => Drives[former.Index].Id == id);

    /// <summary>The drive is part of the store, or was: it can never be a new one.</summary>
    internal bool HasHad(DriveId id) => Drives.Any(drive => drive.Id == id) || Former.Any(former => former.Id == id);

    /// <summary>The drive that a position moves to; null when it stays.</summary>
    internal JointPosition? JointAt(int partition, int position) =>
        Progress.Joints.TryGetValue((partition * Width) + position, out JointPosition joint) ? joint : null;

    /// <summary>The table as it is when the positions on their way have arrived.</summary>
    internal ushort[] TableAhead()
    {
        ushort[] ahead = [.. _table];
        foreach ((int index, JointPosition joint) in Progress.Joints)
        {
            ahead[index] = (ushort)joint.Arriving;
        }

        return ahead;
    }

    /// <summary>The partition of a register.</summary>
    internal static int PartitionOf(RegisterKey key) => PartitionFilter.PartitionOf(key.Encoded.Span);

    /// <summary>A drive that is gone for good hands its place to another; nothing else moves.</summary>
    /// <exception cref="ArgumentException">The old drive is not in the layout, or the new one is, or was.</exception>
    public StoreLayout ReplaceDrive(DriveId gone, LayoutDrive replacement)
    {
        LayoutDrive[] drives = [.. Drives];
        int index = Array.FindIndex(drives, drive => drive.Id == gone);
        if (index < 0)
        {
            throw new ArgumentException($"Drive {gone} is not part of this store.", nameof(gone));
        }

        drives[index] = replacement;
        return new StoreLayout(this, drives, _table, Progress) { Former = [.. Former, new FormerDrive(gone, index)] };
    }

    /// <summary>Whether a re-formation has replaced the drive.</summary>
    internal bool IsRetired(DriveId id) => Former.Any(former => former.IsRetired && former.Id == id);

    /// <summary>The layout of a re-formed cluster. Its floor shuts out the calls of the lost nodes.</summary>
    internal StoreLayout Reform(IReadOnlyList<LayoutDrive> drives, IEnumerable<FormerDrive> lost, long epoch) =>
        new(epoch, drives, Width, StandardParity, ReducedParity, _table)
        {
            LeastVersion = LeastVersion,
            IsNew = IsNew,
            Voters = Voters,
            FormerVoters = FormerVoters,
            Progress = Progress with { Floor = epoch, HasBegun = true },
            Former = [.. Former, .. lost.Select(drive => drive with { IsRetired = true })],
        };

    /// <summary>From now on programs must speak at least this version of the messages to take part.</summary>
    internal StoreLayout Demand(byte version) => new(this, Drives, _table, Progress) { LeastVersion = version };

    /// <summary>The layout of the next epoch, in which the only node of the store has this name and this zone.</summary>
    internal StoreLayout WithSingleNode(string name, string zone) =>
        new(this, [.. Drives.Select(drive => drive with { Node = name, Zone = zone })], _table, Progress) { Voters = [name] };

    internal StoreLayout EndSetup() => new(this, Drives, _table, Progress) { IsNew = false };

    /// <summary>The layout of the next epoch.</summary>
    internal StoreLayout Next(IReadOnlyList<LayoutDrive> drives, ushort[] table, LayoutProgress progress) =>
        new(this, drives, table, progress with { HasBegun = true });

    /// <summary>The layout of the next epoch, with other codes and a table of their width.</summary>
    internal StoreLayout WithCode(
        IReadOnlyList<LayoutDrive> drives, CodeChoice code, ushort[] table, LayoutProgress progress, byte leastVersion) =>
        new(Epoch + 1, drives, code.Width, code.StandardParity, code.ReducedParity, table)
        {
            LeastVersion = Math.Max(LeastVersion, leastVersion),
            IsNew = IsNew,
            Voters = Voters,
            Progress = progress,
            Former = Former,
        };

    /// <summary>The same layout in the same epoch, with another value of LayoutProgress.IsCodeFixed.</summary>
    internal StoreLayout WithCodeFixed(bool isFixed) =>
        new(Epoch, Drives, Width, StandardParity, ReducedParity, _table)
        {
            LeastVersion = LeastVersion,
            IsNew = IsNew,
            Voters = Voters,
            FormerVoters = FormerVoters,
            Progress = Progress with { IsCodeFixed = isFixed },
            Former = Former,
        };

    /// <summary>The same with other voters, to whom a majority of the present ones has to agree as well.</summary>
    internal StoreLayout ElectVoters(IEnumerable<string> voters) =>
        new(this, Drives, _table, Progress) { Voters = [.. voters.Order(StringComparer.Ordinal)], FormerVoters = Voters };

    private static ErasureCode CodeOf(string storageClass, int width, int parity) =>
        parity >= 0 && parity <= width / 2
            ? new ErasureCode((byte)(width - parity), (byte)parity)
            : throw new ArgumentException(
                $"{storageClass}: EC:{parity} is not a valid parity for {width} drives; use EC:0 to EC:{width / 2}.");

    private void Validate()
    {
        if (Drives.Count < Width || Width < 1 || Width > WidthTable.MaxWidth)
        {
            throw new ArgumentException($"A layout of {Drives.Count} drives cannot spread each object over {Width} drives.");
        }

        if (Drives.Select(drive => drive.Id).Distinct().Count() != Drives.Count)
        {
            throw new ArgumentException("A drive appears twice in the layout.");
        }

        if (Drives.Any(drive => drive.Weight < 1))
        {
            throw new ArgumentException("The weight of a drive must be at least 1.");
        }

        if (_table.Length != PartitionCount * Width || _table.Any(index => index >= Drives.Count))
        {
            throw new ArgumentException("The partition table of the layout is damaged.");
        }
    }

    private void ValidateFormer()
    {
        if (Former.Any(former => former.Index < 0 || former.Index >= Drives.Count
            || Drives.Any(drive => drive.Id == former.Id)))
        {
            throw new ArgumentException("A drive cannot return to the layout after it was replaced.");
        }
    }

    private void ValidateProgress()
    {
        bool isSound = Progress.Floor >= 0 && Progress.Floor <= Epoch
            && (Progress.Target.IsEmpty || Progress.Target.Length == _table.Length);
        foreach (ushort drive in Progress.Target.Span)
        {
            isSound &= drive < Drives.Count;
        }

        int before = -1;
        foreach ((int index, JointPosition joint) in Progress.Joints)
        {
            // Two joint positions of a partition could cost it a write quorum when one more drive is away.
            isSound &= index >= 0 && index < _table.Length && joint.Arriving < Drives.Count && joint.Since <= Epoch
                && index / Width != before && !DrivesOf(index / Width).Contains((ushort)joint.Arriving);
            before = index / Width;
        }

        foreach (Leftover left in Progress.Leftovers)
        {
            isSound &= left.Drive < Drives.Count && left.Partition is >= 0 and < PartitionCount && left.Since <= Epoch;
        }

        if (CodeChange is { } change)
        {
            isSound &= Enum.IsDefined(change.Stage) && change.Since > 0 && change.Since <= Epoch
                && change.OldStandard is { DataShards: > 0 } old && old.Total <= Width
                && change.OldReduced.DataShards > 0 && change.OldReduced.Total == old.Total;
        }

        if (!isSound)
        {
            throw new ArgumentException("The layout's record of partition moves is damaged.");
        }
    }
}
