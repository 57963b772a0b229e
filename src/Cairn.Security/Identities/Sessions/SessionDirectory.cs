using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Sessions;

/// <summary>What temporary keys stand for by one version of the identities.</summary>
/// <remarks>
/// Purpose: opening a token and reading its policy takes longer than a small request, so the latest sessions are kept.
/// Invariants: a session has the present rights of its parent, within its own policy, and ends with him.
/// Concurrency: any thread.
/// </remarks>
internal sealed class SessionDirectory(IdentityDirectory identities)
{
    /// <summary>In bytes: some 10,000 sessions without a policy of their own. With more, the memory starts empty again.</summary>
    private const long MostKept = 32 << 20;

    /// <summary>About what a session takes beside its token.</summary>
    private const int Overhead = 2_000;

    /// <summary>About how many bytes are kept for each character of a token: itself, and what is read from it.</summary>
    private const int BytesPerCharacter = 4;

    private readonly ConcurrentDictionary<string, KnownSession> _known = new(StringComparer.Ordinal);
    private long _kept;

    /// <param name="accessKey">The temporary key.</param>
    /// <param name="token">As the request has it.</param>
    /// <param name="root">The root credential, which is not among the identities; null: all keys of this account are.</param>
    /// <param name="now">By the clock of the store.</param>
    /// <param name="signer">Null unless Found.</param>
    public KeyLookup Find(string accessKey, string token, Signer? root, DateTimeOffset now, out Signer? signer)
    {
        signer = null;
        if (!_known.TryGetValue(accessKey, out KnownSession? session) || !IsSame(session.Signer.Credential.SessionToken, token))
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

            Credential? by = record.Parent is { } name ? FindParent(name, root, now)?.Credential : null;
            _known[accessKey] = session = new KnownSession(made, by, record.Expires);
        }

        if (now >= session.Expires)
        {
            return KeyLookup.Expired;
        }

        // The parent or its key may have had an end that has come since, and root another password.
        if (session.Parent is { } parent && FindParent(parent.AccessKey, root, now)?.Credential != parent)
        {
            return KeyLookup.Unknown;
        }

        signer = session.Signer;
        return KeyLookup.Found;
    }

    private static bool IsSame(string? known, string token) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(known.AsSpan()), MemoryMarshal.AsBytes(token.AsSpan()));

    public Signer? FindParent(string accessKey, Signer? root, DateTimeOffset now) =>
        accessKey == root?.Credential.AccessKey ? root : identities.FindSigner(accessKey, now);

    private Signer? MakeSigner(Credential credential, SessionRecord record, Signer? root, DateTimeOffset now)
    {
        Signer? signer = record.User is { } user && identities.Account.IsStore ? MakeSigner(credential, record, user)
            : FindParent(record.Parent ?? "", root, now) is { } parent ? MakeSigner(credential, record, parent)
            : null;
        return signer is null || identities.State.IsRevoked(signer.Identity.Name, record.Revocation)
            || (signer.Identity.Kind == IdentityKind.Root && identities.State.IsRevoked(NameOf(root), record.Revocation))
                ? null
                : signer;
    }

    // Root has several keys, and sessions by each of them; those who end them name root.
    private string NameOf(Signer? root) => root?.Credential.AccessKey ?? identities.Account.Id;

    private Signer? MakeSigner(Credential credential, SessionRecord record, Signer parent)
    {
        byte[] proof = SessionCodec.ProveParent(identities.SessionKey!, credential.AccessKey, parent.Credential.SecretKey);
        if (!CryptographicOperations.FixedTimeEquals(proof, record.ParentProof)
            || ((record.IsVended ? record.OriginPolicy : record.Policy) is not null && parent.Policies?.Session is not null))
        {
            // Since the keys were issued, the parent's key got another secret, or a policy of its own: both cannot limit one session.
            return null;
        }

        CallerPolicies? policies = record.Policy is null ? parent.Policies : Combine(parent.Policies, record);
        return new Signer(credential, parent.Identity with { Session = OriginOf(record) }, policies) { Limits = parent.Limits };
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
        new(record.Name, record.Started) { Expires = record.Expires, Parent = record.Parent, IsOfConsole = record.IsOfConsole };

    private Signer MakeSigner(Credential credential, SessionRecord record, FederatedUser user) => new(
        credential,
        new Identity(IdentityKind.User, SessionIssuer.NameOf(user))
        {
            Account = identities.Account,
            Groups = user.Groups,
            Claims = user.Claims,
            Session = OriginOf(record),
        },
        Combine(new(identities.FindPolicies(user.Policies, user.Groups.Where(identities.State.Groups.ContainsKey))), record));
}
