namespace Cairn.Operator.Stores.Planning;

/// <summary>A node's part in the layout.</summary>
internal enum NodeRole
{
    /// <summary>The node has never joined, or all its drives have left.</summary>
    None,

    /// <summary>The node is running and waits to be added.</summary>
    Candidate,

    Active,

    /// <summary>The node is being drained, and the drain can still be canceled.</summary>
    Leaving,

    /// <summary>The node is being drained, and some of its drives have left for good.</summary>
    PartlyLeft,
}
