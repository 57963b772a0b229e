namespace Cairn.SystemTests.Chaos;

/// <summary>How a fault may be combined with others without exceeding what the store claims to survive.</summary>
internal enum FaultWeight
{
    /// <summary>It destroys nothing, and may strike a second node during another fault.</summary>
    Light,

    /// <summary>It destroys nothing that was acknowledged, and may begin while the store is healing.</summary>
    Medium,

    /// <summary>It destroys or moves data, so the store must be healthy before it and before the next fault.</summary>
    Heavy,
}
