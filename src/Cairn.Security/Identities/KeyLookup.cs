namespace Cairn.Security.Identities;

/// <summary>What became of the search for an access key.</summary>
public enum KeyLookup
{
    /// <summary>There is none that may sign in: it does not exist, is disabled or expired, or its owner is.</summary>
    Unknown = 0,

    Found,

    /// <summary>The users have to be loaded first.</summary>
    NotLoaded,

    /// <summary>A temporary key whose time is over.</summary>
    Expired,

    /// <summary>A temporary key that the node cannot judge yet. The client should try again.</summary>
    Unavailable,
}
