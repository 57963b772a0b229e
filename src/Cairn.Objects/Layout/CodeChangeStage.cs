namespace Cairn.Objects.Layout;

/// <summary>The stages of a change of the erasure code, in their order. Stored: never renumber.</summary>
/// <remarks>See: docs/design/code-change.md.</remarks>
public enum CodeChangeStage
{
    /// <summary>Nodes learn of the added positions. Quorums and new data still follow the old code.</summary>
    Announced = 1,

    /// <summary>New data gets the new code, and stored data is re-encoded. Quorums still follow the old code.</summary>
    Encoding = 2,

    /// <summary>Every operation needs the quorums of both codes, while all records are copied to all positions.</summary>
    Joint = 3,
}
