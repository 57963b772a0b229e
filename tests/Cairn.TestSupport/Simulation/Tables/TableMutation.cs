namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>A broken promise of the store, which the checks of the tables workload must notice.</summary>
internal enum TableMutation
{
    None,

    /// <summary>A put with If-Match always succeeds.</summary>
    BlindCommit,

    /// <summary>A root is answered as it was a moment ago, which is what reading it before the listing would give.</summary>
    EarlyRoot,

    /// <summary>A log object is acknowledged before it is stored.</summary>
    EarlyAnswer,

    /// <summary>The rows of a Kafka source are stored first, and their offset by a second put.</summary>
    OffsetAfterRows,

    /// <summary>The offset of a Kafka source is stored first, and its rows by a second put.</summary>
    OffsetBeforeRows,
}
