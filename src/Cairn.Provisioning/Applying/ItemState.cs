namespace Cairn.Provisioning.Applying;

/// <summary>How far the initialization of one item has come. Journals store these names.</summary>
public enum ItemState
{
    /// <summary>Nothing has been done. If the item exists, someone else has created it, and it is left alone.</summary>
    New,

    /// <summary>The item was missing, and its creation may have taken effect.</summary>
    Claimed,

    /// <summary>The item was created but may be incomplete. If it is missing, someone has removed it, and it stays removed.</summary>
    Created,

    /// <summary>The item is never looked at again.</summary>
    Done,
}
