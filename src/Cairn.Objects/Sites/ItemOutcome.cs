namespace Cairn.Objects.Sites;

/// <summary>What became of an item that another site has changed.</summary>
public enum ItemOutcome
{
    /// <summary>It is the same here now.</summary>
    Done,

    /// <summary>Nothing happened: it was changed here meanwhile, or needs another item first. To be tried again.</summary>
    Postponed,

    /// <summary>It cannot be so here. What this site has counts as a new change, with all items below its name.</summary>
    Refused,

    /// <summary>Some fields must wait and are tried again. The others were applied, and the items below its name do not wait.</summary>
    Partial,
}
