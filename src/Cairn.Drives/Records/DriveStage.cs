namespace Cairn.Drives.Records;

/// <summary>How a drive's history compares with the marks that other drives remember.</summary>
public enum DriveStage
{
    /// <summary>No hearing has confirmed the drive since it was opened, or since a finding against it ended.</summary>
    Unchecked,

    /// <summary>No witness contradicts the drive, so it is in service.</summary>
    Trusted,

    /// <summary>The drive went back in time, unless its witness proves wrong. Its contents are unchanged.</summary>
    Suspected,

    /// <summary>The drive went back in time, and only pruning or an operator can return it to service.</summary>
    Outdated,

    /// <summary>The drive comes from another copy of the store, unless its witness proves wrong.</summary>
    Refused,
}
