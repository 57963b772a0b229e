namespace Cairn.Drives.Marks;

/// <summary>The result of comparing a drive with the marks that others remember. The numbers are on the wire.</summary>
public enum DriveTrust
{
    /// <summary>Too few drives have been asked since the drive was opened.</summary>
    Unchecked = 0,

    /// <summary>No credible witness contradicts the drive.</summary>
    Trusted = 1,

    /// <summary>A witness remembers a state that the drive lacks.</summary>
    Outdated = 2,

    /// <summary>A majority contradicts the drive's memory, so it comes from another copy of the store.</summary>
    Refused = 3,
}
