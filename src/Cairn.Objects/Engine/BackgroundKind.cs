namespace Cairn.Objects.Engine;

/// <summary>The purpose of background work, which decides whether its share rises when data is in danger.</summary>
internal enum BackgroundKind
{
    /// <summary>The work restores no redundancy: scrubs, checks, re-encoding and passes over all versions.</summary>
    Routine,

    /// <summary>The work can restore redundancy: rebuilds, catch-ups and moves.</summary>
    Repair,
}
