using System.Text.Json.Serialization;
using Cairn.Drives.Inspection;
using Cairn.Drives.Marks;
using Cairn.Drives.Records;

namespace Cairn.Server.Inspection;

/// <summary>What was found at one path. The JSON names are a contract with scripts.</summary>
/// <param name="Path">Absolute.</param>
internal sealed record DriveInspection(string Path)
{
    /// <summary>Why the drive could not be inspected; null when it was.</summary>
    public string? Problem { get; init; }

    public string? Drive { get; init; }

    public string? Deployment { get; init; }

    /// <summary>Among the drives of its node, from 1.</summary>
    public int? Place { get; init; }

    public int? Places { get; init; }

    [JsonIgnore]
    public DriveStatus? Status { get; init; }

    /// <summary>Outdated or Refused if the drive has recorded such a finding; otherwise null.</summary>
    public DriveTrust? Finding => Status switch
    {
        { Stage: DriveStage.Refused } => DriveTrust.Refused,
        { HasFinding: true } => DriveTrust.Outdated,
        _ => null,
    };

    public DriveReport? Report { get; init; }

    public bool IsWhole => Report is { IsWhole: true };
}
