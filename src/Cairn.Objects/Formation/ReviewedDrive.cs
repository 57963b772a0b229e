using Cairn.Drives.Inspection;
using Cairn.Drives.Marks;

namespace Cairn.Objects.Formation;

/// <summary>What is known of a drive whose node is stopped. The JSON names are a contract with scripts.</summary>
/// <param name="Path">Absolute.</param>
public sealed record ReviewedDrive(string Path)
{
    /// <summary>Why the drive cannot be read; null when it can.</summary>
    public string? Problem { get; init; }

    /// <summary>It does not vote, because writes that it has confirmed may be missing.</summary>
    public bool IsDoubted { get; init; }

    /// <summary>Outdated or Refused if its own record or the marks on the other drives say so; otherwise null.</summary>
    public DriveTrust? Finding { get; init; }

    /// <summary>It is in doubt, and the drives that could show its losses are on other nodes or do not exist.</summary>
    public bool HasUnknownLosses { get; init; }

    /// <summary>It was accepted earlier, and has not been merged with the other drives yet.</summary>
    public bool IsMerging { get; init; }

    /// <summary>Its write-ahead log is where it should be.</summary>
    public bool HasLog { get; init; }

    public DriveReport? Report { get; init; }

    /// <summary>What other drives have, and this one has lost.</summary>
    public DriveLosses? Losses { get; init; }

    /// <summary>It was declared good now.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Nothing speaks against letting it vote.</summary>
    public bool IsWhole => !HasKnownLosses && Finding is null && !HasUnknownLosses;

    /// <summary>The check has found that something is damaged or missing.</summary>
    public bool HasKnownLosses => !(Problem is null && HasLog && Report is { IsWhole: true } && Losses is { Count: 0 });
}
