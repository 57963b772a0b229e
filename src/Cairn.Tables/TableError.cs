namespace Cairn.Tables;

/// <summary>Why a request about tables failed.</summary>
public enum TableError
{
    /// <summary>The request is wrong and fails again if it is repeated.</summary>
    Invalid,
    NotFound,
    Exists,

    /// <summary>Somebody else changed the table first, or a producer skipped a batch. Nothing was changed.</summary>
    Conflict,

    /// <summary>The caller lacks a permission.</summary>
    Forbidden,

    /// <summary>A queue is full. Nothing was changed, and the request can be repeated later.</summary>
    Busy,

    /// <summary>A statement ran past its limit of time or memory and was stopped.</summary>
    Stopped,

    /// <summary>The store or a worker failed. A change may or may not have taken effect.</summary>
    Unavailable,

    /// <summary>Stored files cannot be understood. An operator has to look at them.</summary>
    Damaged,
}
