namespace Cairn.Objects.Healing;

/// <summary>What has become of a value that some drives show and others lack.</summary>
internal enum ValueFate
{
    /// <summary>Either its holders have lost its deletion, or the other drives have lost the value.</summary>
    Unknown,

    /// <summary>It was deleted or replaced, or was never chosen.</summary>
    Obsolete,

    /// <summary>No purged tombstone has replaced it, so the commit protocol can decide.</summary>
    MayBeCurrent,
}
