namespace Cairn.Security;

/// <summary>Kinds of identity; the default is the one without rights.</summary>
public enum IdentityKind
{
    /// <summary>No credentials were presented.</summary>
    Anonymous = 0,

    /// <summary>The owner of an account.</summary>
    Root,

    /// <summary>Somebody in an account, who may do what policies say.</summary>
    User,
}
