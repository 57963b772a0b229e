namespace Cairn.Client.Admin;

/// <summary>How many drives, or nodes, or zones can fail at once, whichever they are, before an operation fails.</summary>
/// <param name="Drives">The number of drives. Drives that share a disk count as one.</param>
/// <param name="Nodes">The number of nodes, each with all of its drives.</param>
/// <param name="Zones">The number of zones, each with all of its nodes; 0 if the store has no zones.</param>
public sealed record FailureMargin(int Drives, int Nodes, int Zones);
