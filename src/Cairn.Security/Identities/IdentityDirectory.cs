using System.Collections.Concurrent;
using System.Text;
using Cairn.Primitives;
using Cairn.Primitives.Ids;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Keys;
using Cairn.Security.Limits;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities;

/// <summary>One version of all users, groups, keys and policies, ready for requests.</summary>
/// <remarks>
/// Purpose: finding a key is one look-up. What a key or a policy means is worked out when it is first needed.
/// Invariants: whoever is disabled, expired or gone has no rights, and neither have its keys. A stored policy that this release
/// cannot read denies everything to those who have it.
/// Concurrency: any thread; the state is not changed any more.
/// </remarks>
public sealed class IdentityDirectory
{
    /// <summary>The kind of record under which secrets of access keys are encrypted.</summary>
    internal const string SecretKind = "access-key";

    /// <summary>The same for the key of session tokens.</summary>
    internal const string SessionKeyKind = "session-key";

    private static readonly byte[] DenyAll = Encoding.UTF8.GetBytes(
        """{"Version":"2012-10-17","Statement":[{"Sid":"UnreadablePolicy","Effect":"Deny","Action":"*","Resource":"*"}]}""");

    private readonly SecretKey? _storeKey;
    private readonly ConcurrentDictionary<string, Signer?> _signers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, PolicyDocument?> _policies = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, KnownRole> _roles = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<string>> _groups = new(StringComparer.Ordinal);

    internal IdentityDirectory(IdentityState state, SecretKey? storeKey, VersionId? version)
    {
        State = state;
        _storeKey = storeKey;
        Version = version;
        SessionKey = storeKey?.TryOpen(SessionKeyKind, "", state.SessionKey) is { } key ? new SecretKey(key) : null;
        Chain = new CredentialChain(this);
        Sessions = new SessionDirectory(this);
        foreach ((string name, GroupRecord group) in state.Groups.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            foreach (string member in group.Members)
            {
                if (!_groups.TryGetValue(member, out List<string>? groups))
                {
                    _groups[member] = groups = [];
                }

                groups.Add(name);
            }
        }
    }

    /// <summary>Not to be changed.</summary>
    public IdentityState State { get; }

    /// <summary>Whose users these are.</summary>
    public Account Account { get; init; } = Account.Store;

    public CredentialChain Chain { get; }

    /// <summary>The settings of this node for which the cached results are valid.</summary>
    internal SignInSettings Settings { get; init; } = new();

    /// <summary>The salt with which this node's root password wraps the store key, or null if it does not.</summary>
    internal byte[]? PasswordSalt { get; init; }

    /// <summary>There are secrets, and none can be decrypted: no user can sign in.</summary>
    public bool IsLocked => _storeKey is null && State.AccessKeys.Count > 0;

    /// <summary>This node cannot open a store key that protects access keys, sessions or other secrets.</summary>
    public bool HasWrongPassword =>
        IsLocked || (_storeKey is null && State is { StoreKey: not null, IsStoreKeyProvisional: false });

    /// <summary>Null when there is none, or no root password that was given opens it.</summary>
    internal SecretKey? StoreKey => _storeKey;

    /// <summary>Seals session tokens; null while there is no session.</summary>
    internal SecretKey? SessionKey { get; init; }

    /// <summary>What temporary keys stand for.</summary>
    internal SessionDirectory Sessions { get; }

    /// <summary>Of the document; null when there is none.</summary>
    internal VersionId? Version { get; }

    /// <summary>All groups of a user by name, also those that are disabled.</summary>
    public IReadOnlyList<string> GroupsOf(string user) => _groups.TryGetValue(user, out List<string>? groups) ? groups : [];

    /// <summary>A named policy, built-in or stored; null when there is none.</summary>
    public PolicyDocument? FindPolicy(string name) => _policies.GetOrAdd(
        name,
        static (name, state) => BuiltInPolicies.Find(name)
            ?? (state.Policies.TryGetValue(name, out PolicyRecord? record)
                ? Read(name, PolicyKind.Identity, record.Document)
                : null),
        State);

    /// <summary>Returns null if there is no such role.</summary>
    public KnownRole? FindRole(string name) =>
        State.Roles.ContainsKey(name) ? _roles.GetOrAdd(name, ReadRole) : null;

    /// <summary>Who a user or an access key is, and what it may do now; for questions about them.</summary>
    /// <param name="user">A user; null: an access key.</param>
    /// <param name="accessKey">An access key; null: a user.</param>
    /// <param name="now">By the clock of the store.</param>
    public (Identity? Identity, CallerPolicies? Policies, IdentityProblem? Problem) FindCaller(
        string? user, string? accessKey, DateTimeOffset now)
    {
        AccessKeyRecord? key = null;
        if (accessKey is not null && !State.AccessKeys.TryGetValue(accessKey, out key))
        {
            return (null, null, IdentityRules.NoSuchKey(accessKey));
        }

        string owner = key?.Owner ?? user ?? "";
        if (owner.Length == 0 && key is not null)
        {
            return (new Identity(IdentityKind.Root, accessKey!) { Account = Account }, FindPoliciesOf(key, now), null);
        }

        return State.Users.ContainsKey(owner)
            ? (DescribeUser(owner),
                key is null ? new CallerPolicies(FindRights(owner, now)) : FindPoliciesOf(key, now),
                null)
            : (null, null, IdentityRules.NoSuchUser(owner));
    }

    /// <summary>What an access key stands for; null for one that may not sign in.</summary>
    public Signer? FindSigner(ReadOnlySpan<char> accessKey, DateTimeOffset now)
    {
        if (!State.AccessKeys.GetAlternateLookup<ReadOnlySpan<char>>()
            .TryGetValue(accessKey, out string? name, out AccessKeyRecord? key))
        {
            return null;
        }

        if (!_signers.TryGetValue(name, out Signer? signer))
        {
            signer = _signers.GetOrAdd(name, MakeSigner(name, key));
        }

        return now < signer?.Until ? signer : null;
    }

    /// <summary>What a user may do by its own policies and those of its groups; nothing while it is not active.</summary>
    internal IReadOnlyList<PolicyDocument> FindRights(string user, DateTimeOffset now) =>
        State.Users.TryGetValue(user, out UserRecord? record) && record.IsActive(now) ? FindAttached(user, withDisabledGroups: false) : [];

    /// <summary>The policies of a user and of its groups, whether or not the user is active; none when there is no such user.</summary>
    internal IReadOnlyList<PolicyDocument> FindAttached(string user, bool withDisabledGroups) =>
        State.Users.TryGetValue(user, out UserRecord? record) ? FindPolicies(record.Policies, GroupsOf(user), withDisabledGroups) : [];

    /// <summary>Policies by name, and those of groups.</summary>
    /// <param name="names">One that does not exist denies everything.</param>
    /// <param name="groups">Each exists.</param>
    /// <param name="withDisabledGroups">Whether disabled ones count.</param>
    internal IReadOnlyList<PolicyDocument> FindPolicies(
        IEnumerable<string> names, IEnumerable<string> groups, bool withDisabledGroups = false)
    {
        names = names.Concat(groups
            .Select(group => State.Groups[group])
            .Where(group => withDisabledGroups || !group.IsDisabled)
            .SelectMany(group => group.Policies));
        return [.. names.Distinct(StringComparer.Ordinal).Select(name => FindPolicy(name) ?? Deny(name, PolicyKind.Identity))];
    }

    /// <summary>The policy of a key or session; one that cannot be read denies everything.</summary>
    internal static PolicyDocument ReadLimit(string json) => Read("", PolicyKind.Session, json);

    /// <summary>What a key may do, whether or not it is active itself.</summary>
    internal CallerPolicies? FindPoliciesOf(AccessKeyRecord key, DateTimeOffset now)
    {
        IEnumerable<string?> inherited = Chain.FindOrigin(key) is { } origin ? Chain.ListLimits(origin) : [];
        PolicyDocument[] limits = [.. inherited.Prepend(key.Policy).OfType<string>().Distinct().Select(ReadLimit)];
        if (key.Owner.Length == 0 && limits.Length == 0)
        {
            return null;
        }

        return new CallerPolicies(FindRights(key.Owner, now), limits.FirstOrDefault())
        {
            FurtherLimits = limits.Length > 1 ? limits[1..] : null,
        };
    }

    internal static PolicyDocument? ReadTrust(RoleRecord role) =>
        PolicyParser.ParseIdentityPolicy("", PolicyKind.Trust, Encoding.UTF8.GetBytes(role.Trust), out _);

    internal Identity DescribeUser(string name) => new(IdentityKind.User, name)
    {
        Account = Account,
        Groups = GroupsOf(name),
        SharesNameWithRole = State.Roles.ContainsKey(name),
    };

    private KnownRole ReadRole(string name)
    {
        RoleRecord role = State.Roles[name];
        Identity identity = new(IdentityKind.User, $"role/{name}") { Account = Account, Role = name };
        PolicyDocument[] inline = role.InlinePolicy is { } json ? [Read(identity.Name, PolicyKind.Identity, json)] : [];
        return new KnownRole(role, identity, ReadTrust(role), [.. FindPolicies(role.Policies, []), .. inline]);
    }

    private Signer? MakeSigner(string name, AccessKeyRecord key)
    {
        if (_storeKey?.TryOpen(SecretKind, name, key.Secret) is not { } secret)
        {
            return null;
        }

        // The expiry of the owner is part of Until, which each request checks.
        CallerPolicies? policies = FindPoliciesOf(key, DateTimeOffset.MinValue);
        Identity identity = key.Owner.Length == 0
            ? new Identity(IdentityKind.Root, name) { Account = Account }
            : DescribeUser(key.Owner);
        CredentialOrigin origin = Chain.Record(Chain.ListSources(name)) with
        {
            Expires = Chain.FindOrigin(key) is { } derived ? Chain.FindEnd(derived) : null,
            Policies = key.Origin?.Policies,
        };
        return new Signer(new Credential(name, Encoding.UTF8.GetString(secret)), identity, policies)
        {
            Limits = FindLimits(name, key),
            Origin = origin,
            Until = Chain.FindEnd(origin),
        };
    }

    private LimitRule[]? FindLimits(string name, AccessKeyRecord key)
    {
        string maker = key.MadeWith ?? "";
        LimitRule[] rules =
        [
            new(LimitScope.Key, Account.Id, key.GetLimits(), name),
            new(LimitScope.Key, Account.Id, State.AccessKeys.GetValueOrDefault(maker)?.GetLimits() ?? default, maker),
            new(LimitScope.Account, Account.Id, State.Account?.Limits ?? default),
        ];
        rules = Array.FindAll(rules, rule => rule.Limits != default);
        return rules.Length == 0 ? null : rules;
    }

    private static PolicyDocument Read(string name, PolicyKind kind, string json) =>
        PolicyParser.ParseIdentityPolicy(name, kind, Encoding.UTF8.GetBytes(json), out _) ?? Deny(name, kind);

    private static PolicyDocument Deny(string name, PolicyKind kind)
    {
        PolicyDocument? policy = PolicyParser.ParseIdentityPolicy(name, kind, DenyAll, out string? problem);
        Check.Invariant(policy is not null, problem ?? name);
        return policy;
    }
}
