namespace Cairn.Operator.Stores.Planning;

/// <summary>The actions of the operator. Each is a single call to Kubernetes or to the store.</summary>
internal enum StoreAction
{
    /// <summary>Nothing is left that the operator could do.</summary>
    None,

    Wait,
    SaveCheckpoint,

    /// <summary>Creates a node's StatefulSet or changes its template, which does not affect a running pod.</summary>
    WriteTemplate,

    ReplacePod,
    RemoveNode,

    /// <summary>Adds the waiting drives of some nodes, and sets zones and the code in the same change.</summary>
    AddToLayout,

    ChangeCode,
    Drain,
    CancelDrain,
}
