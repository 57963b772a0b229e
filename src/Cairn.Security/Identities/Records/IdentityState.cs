using System.Text.Json.Serialization;
using Cairn.Security.Keys;

namespace Cairn.Security.Identities.Records;

/// <summary>All users, groups, access keys and policies of an account, as the one document that holds them.</summary>
/// <remarks>
/// Purpose: one document, because changes depend on each other. A user goes together with its keys and memberships, and who may
/// give which rights is judged by exactly what is there.
/// Concurrency: not safe; a change works on a copy of its own, and what is shared is not changed any more.
/// See: docs/formats/identities.md.
/// </remarks>
public sealed class IdentityState
{
    public const int FirstFormat = 1;

    /// <summary>Written only if there are roles, which older releases would ignore and then drop.</summary>
    public const int CurrentFormat = 2;

    public int Format { get; set; } = FirstFormat;

    /// <summary>Null for the store's own account.</summary>
    public AccountRecord? Account { get; set; }

    /// <summary>Null while there is no secret.</summary>
    public StoreKeyRecord? StoreKey { get; set; }

    public Dictionary<string, UserRecord> Users { get; init; } = [];

    public Dictionary<string, GroupRecord> Groups { get; init; } = [];

    public Dictionary<string, PolicyRecord> Policies { get; init; } = [];

    public Dictionary<string, AccessKeyRecord> AccessKeys { get; init; } = [];

    /// <remarks>Without a setter, the serializer would make this null for documents that lack the field.</remarks>
    [JsonInclude]
    public Dictionary<string, RoleRecord> Roles { get; internal set; } = [];

    /// <summary>The key of all session tokens, encrypted with the store key; null: there is no session.</summary>
    public byte[]? SessionKey { get; set; }

    /// <summary>By the name of the identity whose sessions were ended.</summary>
    public Dictionary<string, RevocationRecord> Revocations { get; init; } = [];

    /// <summary>The highest number of any revocation that there was.</summary>
    public long LastRevocation { get; set; }

    /// <summary>Whether a session was ended that began when a revocation was the last one.</summary>
    /// <param name="name">Of its identity; that of a provider's user begins with the provider and a slash.</param>
    /// <param name="revocation">The number of the last one then.</param>
    public bool IsRevoked(string name, long revocation)
    {
        ArgumentNullException.ThrowIfNull(name);
        return HasLater(name) || HasLater(name[..(name.IndexOf('/', StringComparison.Ordinal) + 1)]);
        bool HasLater(string whose) => Revocations.TryGetValue(whose, out RevocationRecord? record) && record.Number > revocation;
    }
}
