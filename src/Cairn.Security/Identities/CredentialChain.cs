using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Security.Identities;

/// <summary>Decides whether a derived credential still holds, by one version of an account's identities.</summary>
/// <remarks>
/// Invariant: a credential holds only while each of its sources is active, is the same one, and has not advanced its
/// generation. A credential of an earlier release has no recorded origin, and gets the one that it would have now.
/// Concurrency: any thread.
/// See: docs/design/credentials.md.
/// </remarks>
public sealed class CredentialChain
{
    private static readonly DateTimeOffset Ended = DateTimeOffset.MinValue;
    private static readonly DateTimeOffset Never = DateTimeOffset.MaxValue;
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    private readonly IdentityDirectory _directory;

    internal CredentialChain(IdentityDirectory directory)
    {
        _directory = directory;
        Settings = new SettingSources(directory);
    }

    internal SettingSources Settings { get; }

    private IdentityState State => _directory.State;

    private string[] AccountSources =>
        _directory.Account.IsStore ? [SourceNames.All] : [SourceNames.All, SourceNames.Account];

    private string[] RootSources =>
        _directory.Account.IsStore ? [SourceNames.Root, SettingSources.RootAccess] : [SourceNames.Root];

    private string[] RootKeySources =>
    [
        .. AccountSources, .. RootSources, SourceNames.RootKey,
        .. Settings.Present.GetValueOrDefault(SettingSources.PasswordKind, []),
    ];

    public bool Holds(CredentialOrigin origin, DateTimeOffset now) => now < FindEnd(origin);

    /// <summary>Returns the origin of whatever an authenticated caller derives.</summary>
    public CredentialOrigin OriginOf(Signer signer) =>
        signer.Origin ?? Record(ListSources(signer.Credential.AccessKey));

    /// <summary>Returns the origin of whatever is derived from the root password.</summary>
    public CredentialOrigin OriginOfRoot() => Record(RootKeySources);

    /// <summary>Returns the origin of whatever an API key of the tables derives.</summary>
    public CredentialOrigin OriginOfApiKey(string name) =>
        Record(ListSources(new FederatedUser(SessionIssuer.ApiKeyProvider, name)));

    /// <summary>Makes an origin subject to the revocations since a time, if that is all a token records.</summary>
    public CredentialOrigin Backdate(CredentialOrigin origin, DateTimeOffset issued) => origin with
    {
        Revocation = State.Revocations.Values.Where(one => one.Time < issued).Max(one => (long?)one.Number) ?? 0,
    };

    /// <summary>Returns when a chain ends unless the identities change. Callers may cache the result.</summary>
    internal DateTimeOffset FindEnd(CredentialOrigin origin)
    {
        DateTimeOffset end = origin.Expires ?? Never;
        foreach (CredentialSource source in origin.Sources)
        {
            (CredentialSource present, DateTimeOffset until) = Find(source.Name);

            // Without a shared record, sites can disagree about a generation. The revocation deletes such stored keys.
            bool hasEnded = origin.Revocation is { } revocation
                ? !source.IsCurrent(present) || IsRevoked(source.Name, revocation)
                : !source.IsCurrent(present) && !State.Generations.ContainsKey(source.Name);
            if (hasEnded)
            {
                return Ended;
            }

            end = until < end ? until : end;
        }

        return end;
    }

    /// <summary>Returns the policies that limit a derived key: those of the keys and sessions in its chain.</summary>
    internal IEnumerable<string> ListLimits(CredentialOrigin origin) => origin.Sources
        .Select(source => State.AccessKeys.GetValueOrDefault(SourceNames.FindKey(source.Name) ?? "")?.Policy)
        .OfType<string>()
        .Concat(origin.Policies ?? []);

    /// <summary>Returns the origin of a stored key, or null if the key is independent.</summary>
    internal CredentialOrigin? FindOrigin(AccessKeyRecord key)
    {
        if (key is not { Origin: null, MadeWith: { } maker })
        {
            return key.Origin;
        }

        // Root can have another name at the site that created the link.
        return key.Owner.Length == 0 && _directory.Account.IsStore && !State.AccessKeys.ContainsKey(maker)
            ? OriginOfRoot() with { Expires = Settings.IsPasswordRecorded ? null : Ended }
            : Record(ListSources(maker));
    }

    internal CredentialOrigin OriginOf(SessionRecord session)
    {
        if (session.Sources is { } sources)
        {
            return new CredentialOrigin(sources) { Revocation = session.Revocation };
        }

        string[] caller = session.User is { } user ? ListSources(user) : ListSources(session.Parent ?? "");
        string[] role = session.Role is { Name: var name } ? [SourceNames.RolePrefix, SourceNames.OfRole(name)] : [];

        // Today's sources would hide that the key is a later one with the same name, or that a client was removed.
        bool hasEnded = session.User is { } external
            ? SettingSources.OfAudiences(external).Any(client => IsRevoked(client, session.Revocation))
            : State.AccessKeys.GetValueOrDefault(session.Parent ?? "")?.Created > session.Started + ClockSkew;
        return Record([.. caller, .. role]) with { Revocation = session.Revocation, Expires = hasEnded ? Ended : null };
    }

    /// <summary>Records the present identity and generation of some sources.</summary>
    internal CredentialOrigin Record(IEnumerable<string> sources) =>
        new([.. sources.Distinct().Select(name => Find(name).Source)]) { Revocation = State.LastRevocation };

    /// <summary>Returns the sources of whatever an access key derives.</summary>
    internal string[] ListSources(string accessKey)
    {
        if (_directory.Account.IsStore && accessKey == _directory.Settings.RootAccessKey)
        {
            return RootKeySources;
        }

        AccessKeyRecord? key = State.AccessKeys.GetValueOrDefault(accessKey);
        string[] owner = key is null ? [] : key.Owner.Length == 0 ? RootSources : [key.Owner];
        IEnumerable<string> ancestors = key?.Origin?.Sources.Select(source => source.Name) ?? [];
        return [.. AccountSources, .. owner, .. ancestors, SourceNames.OfKey(accessKey)];
    }

    /// <summary>Returns a source as it is now, and until when it is active.</summary>
    internal (CredentialSource Source, DateTimeOffset Until) Find(string name)
    {
        SourceName source = SourceName.Parse(name);
        return source.Kind switch
        {
            SourceKind.User when State.Users.TryGetValue(source.Name, out UserRecord? user) =>
                (new(name, user.Id, user.Generation), ComputeEnd(!user.IsDisabled, user.Expires)),
            SourceKind.AccessKey when State.AccessKeys.TryGetValue(source.Name, out AccessKeyRecord? key) =>
                (new(name, key.Id, key.Generation), ComputeEnd(!key.IsDisabled, key.Expires)),
            SourceKind.Role when State.Roles.TryGetValue(source.Name, out RoleRecord? role) =>
                (new(name, role.Id, role.Generation), Never),
            SourceKind.Account when State.Account is { } account =>
                (new(name, null, account.Generation), ComputeEnd(!account.IsDisabled)),
            SourceKind.Setting => (new(name, null, 0), ComputeEnd(Settings.Has(source.Name, name))),

            // A session of a removed role ends because the role's ID no longer matches.
            SourceKind.Role or SourceKind.Unrecorded => (new(name, null, State.Generations.GetValueOrDefault(name)), Never),
            _ => (new(name, null, 0), Ended),
        };
    }

    /// <summary>Earlier releases revoke root and root's keys by their bare names, and enforce such entries.</summary>
    internal string GetRevocationName(string source)
    {
        if (source == SourceNames.Root)
        {
            return _directory.Account.IsStore ? _directory.Settings.RootAccessKey : _directory.Account.Id;
        }

        return SourceNames.FindKey(source) is { } key
            && State.AccessKeys.GetValueOrDefault(key) is { Owner: "" } && !State.Users.ContainsKey(key) ? key : source;
    }

    private static DateTimeOffset ComputeEnd(bool isEnabled, DateTimeOffset? expires = null) => isEnabled ? expires ?? Never : Ended;

    private bool IsRevoked(string source, long revocation) =>
        State.IsRevoked(source, revocation) || State.IsRevoked(GetRevocationName(source), revocation);

    private string[] ListSources(FederatedUser user)
    {
        string[] settings = user.Provider != SessionIssuer.ApiKeyProvider
            ? [.. Settings.OfProvider(user.Provider), .. Settings.OfClients(user)]
            : _directory.Settings.ApiKeys?.FirstOrDefault(key => key.Value.Length == 0).Key is { } derived
                ? [.. RootKeySources, .. Settings.OfApiKey(derived)]
            : Settings.OfApiKey(user.Name);
        return [.. AccountSources, user.Provider + "/", SessionIssuer.NameOf(user), .. settings];
    }
}
