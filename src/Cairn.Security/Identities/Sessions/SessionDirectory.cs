using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cairn.Primitives.Clocks;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Limits;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Sessions;

/// <summary>What temporary keys stand for by one version of the identities.</summary>
/// <remarks>
/// Purpose: opening a token and reading its policy takes longer than a small request, so the latest sessions are kept.
/// Invariants: a session has the current permissions of its parent or its role, within its own policy. It works only
/// while its chain holds, and if every trust policy since its start would admit the request that began it.
/// Concurrency: any thread.
/// </remarks>
internal sealed class SessionDirectory(IdentityDirectory identities)
{
    /// <summary>In bytes: some 10,000 sessions without a policy of their own. With more, the memory starts empty again.</summary>
    private const long MostKept = 32 << 20;

    /// <summary>About what a session takes beside its token.</summary>
    private const int Overhead = 2_500;

    /// <summary>About how many bytes are kept for each character of a token: itself, and what is read from it.</summary>
    private const int BytesPerCharacter = 4;

    private readonly ConcurrentDictionary<string, Signer> _known = new(StringComparer.Ordinal);
    private long _kept;

    /// <param name="accessKey">The temporary key.</param>
    /// <param name="token">As the request has it.</param>
    /// <param name="root">The root credential, which is not among the identities; null: all keys of this account are.</param>
    /// <param name="now">By the clock of the store.</param>
    /// <param name="signer">Null unless Found.</param>
    public KeyLookup Find(string accessKey, string token, Signer? root, DateTimeOffset now, out Signer? signer)
    {
        signer = null;
        if (!_known.TryGetValue(accessKey, out Signer? session) || !IsSame(session.Credential.SessionToken, token))
        {
            if (identities.SessionKey is not { } key
                || SessionCodec.TryOpen(key, accessKey, token) is not { } record
                || MakeSigner(new Credential(accessKey, SessionCodec.DeriveSecret(key, token), token), record, root, now)
                    is not { } made)
            {
                return KeyLookup.Unknown;
            }

            if (Interlocked.Add(ref _kept, (token.Length * BytesPerCharacter) + Overhead) > MostKept)
            {
                _known.Clear();
                Interlocked.Exchange(ref _kept, 0);
            }

            _known[accessKey] = session = made;
        }

        if (now >= session.Until)
        {
            return now >= session.Identity.Session!.Expires ? KeyLookup.Expired : KeyLookup.Unknown;
        }

        // A session from a clock that was far ahead would otherwise outlive its duration by that much.
        if (session.Identity.Session?.Started is { } started && started.IsAheadOf(now, StoredTime.WideSkew))
        {
            return KeyLookup.Expired;
        }

        signer = session;
        return KeyLookup.Found;
    }

    /// <summary>Compares in a time that depends only on the length.</summary>
    /// <remarks>FixedTimeEquals is compiled without optimization, and takes two microseconds for a token.</remarks>
    private static bool IsSame(string? known, string token)
    {
        if (known?.Length != token.Length)
        {
            return false;
        }

        int difference = 0;
        for (int index = 0; index < token.Length; index++)
        {
            difference |= known[index] ^ token[index];
        }

        return difference == 0;
    }

    public Signer? FindParent(string accessKey, Signer? root, DateTimeOffset now) =>
        accessKey == root?.Credential.AccessKey ? root : identities.FindSigner(accessKey, now);

    private Signer? MakeSigner(Credential credential, SessionRecord record, Signer? root, DateTimeOffset now)
    {
        Signer? caller = record.User is { } user
            ? DescribeUser(credential, record, user)
            : FindProvenParent(credential, record, root, now);
        CredentialOrigin origin = identities.Chain.OriginOf(record);
        if (caller is null || caller.Policies?.FurtherLimits is not null || !identities.Chain.Holds(origin, now))
        {
            return null;
        }

        // The parent's key may have been given a policy since the session began. Two policies cannot limit one session.
        Signer? holder = record.Role is { } role ? Assume(caller, record, role) : caller;
        if (holder is null
            || ((record.IsVended ? record.OriginPolicy : record.Policy) is not null
                && holder.Policies?.Session is not null))
        {
            return null;
        }

        CallerPolicies? policies = record.Policy is null ? holder.Policies : Combine(holder.Policies, record);
        Identity identity = holder.Identity with
        {
            Session = OriginOf(record),
            SharesNameWithRole = identities.State.Roles.ContainsKey(holder.Identity.Name),
        };
        string?[] limits = [.. caller.Origin?.Policies ?? [], record.Policy, record.OriginPolicy];
        origin = origin with
        {
            Expires = new[] { record.Expires, caller.Origin?.Expires }.Min(),
            Policies = limits.OfType<string>().ToArray() is [_, ..] texts ? texts : null,
        };
        return new Signer(credential, identity, policies)
        {
            Limits = caller.Limits,
            Origin = origin,
            Until = identities.Chain.FindEnd(origin),
        };
    }

    /// <summary>Returns null if the role has been removed, or does not trust the caller.</summary>
    private Signer? Assume(Signer caller, SessionRecord record, AssumedRole assumed)
    {
        RoleArn arn = new(identities.Account, assumed.Name);
        IEnumerable<RoleRecord> former = TrustHistory.ListSince(identities.State, assumed.Name, record.Revocation);
        if (identities.FindRole(assumed.Name) is not { } role
            || role.Record.Id != assumed.Id
            || !former.Select(IdentityDirectory.ReadTrust).Append(role.Trust).All(Admits))
        {
            return null;
        }

        Identity identity = role.Identity with { AssumedBy = caller.Identity, Claims = caller.Identity.Claims };
        return new Signer(caller.Credential, identity, new CallerPolicies(role.Policies));

        bool Admits(PolicyDocument? trust) => trust is not null
            && TrustRules.Allow(arn, trust, caller.Identity, caller.Policies, new TrustContext(record, assumed));
    }

    /// <summary>Returns null if the parent's key has ended, or has another secret.</summary>
    private Signer? FindProvenParent(Credential credential, SessionRecord record, Signer? root, DateTimeOffset now)
    {
        if (FindParent(record.Parent ?? "", root, now) is not { } parent)
        {
            return null;
        }

        byte[] proof =
            SessionCodec.ProveParent(identities.SessionKey!, credential.AccessKey, parent.Credential.SecretKey);
        return CryptographicOperations.FixedTimeEquals(proof, record.ParentProof) ? parent : null;
    }

    private static CallerPolicies Combine(CallerPolicies? own, SessionRecord record)
    {
        static PolicyDocument? Read(string? json) => json is null ? null : IdentityDirectory.ReadLimit(json);
        PolicyDocument? limit = Read(record.Policy), origin = Read(record.OriginPolicy);

        // Vended credentials keep all policies of the caller, so that each Deny still applies. The limit caps what they allow.
        PolicyDocument?[] added = record.IsVended ? [limit, own?.Session, origin] : [];
        return new CallerPolicies([.. own?.Identity ?? [], .. added.OfType<PolicyDocument>()], limit)
        {
            VendedFor = record.Grant is { } grant ? (grant, new CallerPolicies(own?.Identity ?? [], origin ?? own?.Session)) : null,
        };
    }

    private static SessionOrigin OriginOf(SessionRecord record) =>
        new(record.IsVended ? SessionIssuer.VendedName : record.Name, record.Started)
        {
            Era = record.Era,
            Expires = record.Expires,
            Parent = record.Parent,
            IsOfConsole = record.IsOfConsole,
        };

    /// <summary>Users of a provider can enter an account other than the store's only through a role.</summary>
    private Signer? DescribeUser(Credential credential, SessionRecord record, FederatedUser user)
    {
        Account account = identities.Account;
        if (!account.IsStore && record.Role is null)
        {
            return null;
        }

        Identity identity = new(IdentityKind.User, SessionIssuer.NameOf(user))
        {
            Account = account,
            Groups = user.Groups,
            Claims = user.Claims,
        };
        IEnumerable<string> groups = user.Groups.Where(identities.State.Groups.ContainsKey);
        LimitRecord limits = identities.State.Account?.Limits ?? default;
        return new Signer(credential, identity, new CallerPolicies(identities.FindPolicies(user.Policies, groups)))
        {
            Limits = limits == default ? null : [new LimitRule(LimitScope.Account, account.Id, limits)],
        };
    }
}
