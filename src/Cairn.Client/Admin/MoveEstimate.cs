namespace Cairn.Client.Admin;

/// <summary>A rough forecast for a change of the layout.</summary>
/// <param name="Bytes">The size of the shards that move.</param>
/// <param name="Seconds">How long that takes.</param>
/// <param name="IsPaceMeasured">The pace is that of the last large move. Otherwise it is 50 MB/s for the busiest drive.</param>
public sealed record MoveEstimate(long Bytes, double Seconds, bool IsPaceMeasured);
