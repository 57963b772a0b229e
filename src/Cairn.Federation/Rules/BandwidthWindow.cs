namespace Cairn.Federation.Rules;

/// <summary>A time of each day with a limit of its own.</summary>
/// <param name="From">UTC.</param>
/// <param name="To">UTC; before From, the window goes over midnight.</param>
/// <param name="BytesPerSecond">0: no limit.</param>
public sealed record BandwidthWindow(TimeOnly From, TimeOnly To, long BytesPerSecond);
