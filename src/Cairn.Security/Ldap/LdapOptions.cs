namespace Cairn.Security.Ldap;

/// <summary>Where the directory is, and how users and groups are found in it.</summary>
public sealed record LdapOptions
{
    /// <summary>A name or an address, in brackets for IPv6.</summary>
    public required string Host { get; init; }

    public required int Port { get; init; }

    public LdapProtection Protection { get; init; }

    /// <summary>Whether the directory must show a certificate for its name by a known authority.</summary>
    public bool IsCertificateChecked { get; init; } = true;

    /// <summary>A file of certificates in PEM; null: those that the system trusts.</summary>
    public string? AuthoritiesFile { get; init; }

    /// <summary>Who searches; null: nobody in particular, which the directory must allow.</summary>
    public string? LookupName { get; init; }

    public string? LookupPassword { get; init; }

    /// <summary>The entries below which the users are, separated by semicolons.</summary>
    public required string UserBase { get; init; }

    /// <summary>Finds one user; %s stands for the name that he gives.</summary>
    public required string UserFilter { get; init; }

    /// <summary>The same for groups; null: groups do not count.</summary>
    public string? GroupBase { get; init; }

    /// <summary>Finds the groups of a user; %d stands for the name of his entry, %s for the one he gives.</summary>
    public string? GroupFilter { get; init; }

    internal static string[] SplitBases(string bases) =>
        bases.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Without the password.</summary>
    public override string ToString() => $"{Host}:{Port}";
}
