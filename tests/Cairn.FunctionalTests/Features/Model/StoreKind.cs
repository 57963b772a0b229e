namespace Cairn.FunctionalTests.Features.Model;

/// <summary>What runs a store of the model.</summary>
internal enum StoreKind
{
    /// <summary>One node in the test's process. Only here can a feature reach the clock, the drives and the jobs.</summary>
    Node,

    /// <summary>Three nodes in the test's process.</summary>
    Cluster,

    /// <summary>One node of the previous release.</summary>
    Released,
}
