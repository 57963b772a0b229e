namespace Cairn.Security.Identities;

/// <summary>What a source of credentials is, which decides where its state is recorded.</summary>
internal enum SourceKind
{
    /// <summary>A user of the store, such as alice.</summary>
    User,

    AccessKey,

    /// <summary>One role, or all roles if the name is empty.</summary>
    Role,

    Account,

    /// <summary>A setting of the nodes, such as the root password. See <see cref="SettingSources"/>.</summary>
    Setting,

    /// <summary>A source that has only a generation, such as root, an identity provider or one of its users.</summary>
    Unrecorded,
}
