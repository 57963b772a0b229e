namespace Cairn.Primitives.Jobs;

/// <summary>How far a job has come.</summary>
/// <param name="Share">0..1 of the current run; null when it cannot be told.</param>
/// <param name="Remaining">Estimate for the current run; null when it cannot be told.</param>
/// <param name="Text">What it does or waits for, in a few words; null when its name says it.</param>
public readonly record struct JobProgress(double? Share, TimeSpan? Remaining = null, string? Text = null);
