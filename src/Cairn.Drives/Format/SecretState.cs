namespace Cairn.Drives.Format;

/// <summary>How a secret file compares with its checksum.</summary>
public enum SecretState
{
    /// <summary>There is no valid checksum, because a user or an older release wrote the file.</summary>
    Unchecked,

    /// <summary>The file has the content that the node wrote.</summary>
    Intact,

    /// <summary>One bit had flipped, and the file has been corrected.</summary>
    Repaired,

    /// <summary>The file was edited, damaged or deleted.</summary>
    Changed,
}
