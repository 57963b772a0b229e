namespace Cairn.Objects.Salvage;

/// <summary>What the salvaged drives prove about a version.</summary>
public enum VersionStanding
{
    /// <summary>The version is the newest one of its key.</summary>
    Current,

    /// <summary>The version exists, and a newer version or a delete marker follows it.</summary>
    Noncurrent,

    /// <summary>The drives do not prove whether the version exists, or whether it is the newest one.</summary>
    Undecided,

    /// <summary>The version was deleted or overwritten, or its write failed, but some drives still hold it.</summary>
    Deleted,
}
