namespace Cairn.Client.Admin;

/// <summary>A node's calls to one drive since that node started.</summary>
/// <param name="Node">The caller.</param>
/// <param name="Errors">Calls that timed out or met a failing device or damaged data.</param>
/// <param name="MeanCallMs">Null before the first call.</param>
public sealed record DriveSighting(string Node, long Errors, double? MeanCallMs);
