namespace Cairn.Tables.Iceberg;

/// <summary>What an engine has set for a branch or tag. See "Snapshot Retention Policy" in Iceberg's spec.</summary>
/// <param name="MinSnapshots">So many of a branch's last snapshots stay.</param>
/// <param name="MaxSnapshotAgeMs">The snapshots of a branch that are younger than this stay.</param>
/// <param name="MaxRefAgeMs">The branch or tag goes when its snapshot is older than this. The main branch never does.</param>
internal sealed record RefRetention(long? MinSnapshots, long? MaxSnapshotAgeMs, long? MaxRefAgeMs);
