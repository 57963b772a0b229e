using System.Globalization;
using Cairn.Objects.Engine;
using Cairn.Security.Eras;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Keys;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Sessions;

/// <summary>Issues temporary keys.</summary>
/// <remarks>
/// Purpose: the one place for it, whoever vouches for the user: an access key of the store, an identity provider, a directory.
/// All that is known of a session travels in its token.
/// Concurrency: any caller.
/// See: docs/formats/identities.md.
/// </remarks>
public sealed class SessionIssuer
{
    /// <summary>AWS's figures for the policy and the name.</summary>
    public const int MostPolicyLength = 2_048;

    private const int MostNameLength = 64;

    /// <summary>AWS's prefix: clients tell temporary keys by it.</summary>
    private const string KeyPrefix = "ASIA";

    /// <summary>80 random bits: no two sessions of the store's own account have the same key.</summary>
    private const int RandomLetters = 16;

    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    internal const string VendedName = "table-files";
    internal const string ApiKeyProvider = "tables-api-key";

    /// <summary>As in AWS. A provider's token cannot be withdrawn once it has been exchanged.</summary>
    private static readonly TimeSpan LongestRoleDuration = TimeSpan.FromSeconds(RoleDuration.MaxSeconds);

    private readonly IdentityStore _identities;
    private readonly StoreEnvironment _environment;

    internal SessionIssuer(IdentityStore identities, StoreEnvironment environment)
    {
        _identities = identities;
        _environment = environment;
    }

    public static TimeSpan ShortestDuration { get; } = TimeSpan.FromMinutes(15);

    /// <summary>MinIO's figure. Revocations are kept a little longer than any session lasts.</summary>
    public static TimeSpan LongestDuration { get; } = TimeSpan.FromDays(7);

    public static TimeSpan UsualDuration { get; } = TimeSpan.FromHours(1);

    /// <summary>One message covers all causes, so that it does not reveal which roles exist.</summary>
    public static IdentityProblem RoleRefusal { get; } = new(
        IdentityError.NoSuchRole,
        "You may not assume this role: it does not exist in your account, or its trust policy or your own policies "
        + "do not allow this request. An administrator can check it with 'cairn admin role list --json'.");

    /// <summary>The name of a user of a provider: no user of the store can have one with a slash.</summary>
    public static string NameOf(FederatedUser user)
    {
        ArgumentNullException.ThrowIfNull(user);
        return $"{user.Provider}/{user.Name}";
    }

    /// <summary>Issues keys to whoever signed a request.</summary>
    /// <returns>The keys, or why there are none.</returns>
    public async Task<(SessionKeys? Keys, IdentityProblem? Problem)> IssueAsync(
        Signer caller, SessionRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(caller);
        ArgumentNullException.ThrowIfNull(request);
        if (caller.Identity.Session is not null)
        {
            return (null, new IdentityProblem(
                IdentityError.ExceedsOwnRights, "Temporary credentials cannot be used to request new ones. Use a long-term access key."));
        }

        if (caller.Policies?.FurtherLimits is not null)
        {
            return (null, IdentityStore.SeveralLimits);
        }

        if (request is { Policy: not null, Role: null } && caller.Policies?.Session is not null)
        {
            return (null, new IdentityProblem(
                IdentityError.InvalidPolicy,
                "A session policy cannot be used with this access key. The access key has its own policy, which also limits its temporary "
                + "credentials. Omit the session policy."));
        }

        return await IssueAsync(
            request,
            (key, accessKey) => new SessionRecord
            {
                Parent = caller.Credential.AccessKey,
                ParentProof = SessionCodec.ProveParent(key, accessKey, caller.Credential.SecretKey),
            },
            request.IsOfConsole && caller.IsUnlimited && _identities.Account.IsStore ? _identities.RootAlone : null,
            cancellationToken);
    }

    /// <summary>Issues keys to a user of a provider, who has proved to it who he is.</summary>
    /// <returns>The keys, or why there are none.</returns>
    public async Task<(SessionKeys? Keys, IdentityProblem? Problem)> IssueAsync(
        FederatedUser user, SessionRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(user);
        ArgumentNullException.ThrowIfNull(request);
        (IdentityDirectory? directory, IdentityProblem? problem) = await _identities.LoadAsync(cancellationToken);
        if (directory is null)
        {
            return (null, problem);
        }

        FederatedUser known = user with { Policies = [.. user.Policies.Distinct().Where(name => directory.FindPolicy(name) is not null)] };
        if (request.Role is null && known.Policies.Count == 0 && !user.Groups.Any(directory.State.Groups.ContainsKey))
        {
            return (null, new IdentityProblem(
                IdentityError.NoSuchPolicy,
                $"{NameOf(user)} has no permissions in this store: none of the user's claims from {user.Provider} matches a policy "
                + "or a group."));
        }

        return await IssueAsync(request, (_, _) => new SessionRecord { User = known }, rootAlone: null, cancellationToken);
    }

    /// <summary>Issues credentials with exactly the permissions of a policy that the store wrote for an authorized caller.</summary>
    /// <remarks>They end when the caller's own access key or session does, and after an hour at the latest.</remarks>
    /// <param name="caller">The user, or null for the holder of an API key of the tables.</param>
    /// <param name="name">Identifies the holder of an API key in the audit log.</param>
    /// <param name="policy">The permissions to grant.</param>
    /// <param name="grant">The permissions that a user must keep for the credentials to work.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<(SessionKeys? Keys, IdentityProblem? Problem)> VendAsync(
        Signer? caller, string name, string policy, TableGrant grant, CancellationToken cancellationToken)
    {
        (IdentityDirectory? directory, IdentityProblem? problem) = await _identities.LoadWithSessionKeyAsync(cancellationToken);
        problem ??= IdentityRules.CheckPolicy("", PolicyKind.Session, policy);
        if (problem is not null || directory?.SessionKey is not { } sessionKey)
        {
            return (null, problem);
        }

        if (FindOrigin(caller, name, directory) is not ({ } origin, var parent))
        {
            return (null, IdentityStore.SignerGone);
        }

        IssueStamp stamp = await _identities.Eras.StampAsync(cancellationToken);
        DateTimeOffset now = DateTimeOffset.FromUnixTimeSeconds(stamp.Date.ToUnixTimeSeconds());
        string accessKey = DrawAccessKey();
        SessionRecord record = origin with
        {
            // A trust policy can depend on the name and the start of the session.
            Name = origin.Role is null ? VendedName : origin.Name,
            Started = origin.Role is null ? now : origin.Started,
            Era = origin.Role is null ? stamp.Era : origin.Era,
            Expires = origin.Expires < now + UsualDuration ? origin.Expires : now + UsualDuration,
            Policy = policy,
            OriginPolicy = origin.Policy,
            IsVended = true,
            Grant = caller is null ? null : grant,
            IsOfConsole = false,
            ParentProof = parent is null ? null : SessionCodec.ProveParent(sessionKey, accessKey, parent.SecretKey),
        };
        return await SealAsync(directory, accessKey, record, cancellationToken);
    }

    /// <summary>Returns what vended credentials inherit from the caller, and the long-term key that they depend on.</summary>
    private (SessionRecord? Origin, Credential? Parent) FindOrigin(Signer? caller, string name, IdentityDirectory directory)
    {
        SessionRecord unlimited = new() { Expires = DateTimeOffset.MaxValue, Revocation = directory.State.LastRevocation };
        if (caller?.Credential is not { } credential)
        {
            return (unlimited with { User = new FederatedUser(ApiKeyProvider, name) }, null);
        }

        if (credential.SessionToken is not { } token)
        {
            return (unlimited with { Parent = credential.AccessKey }, credential);
        }

        if (directory.Sessions.Find(credential.AccessKey, token, _identities.Root, _identities.Now, out _) != KeyLookup.Found)
        {
            return default;
        }

        SessionRecord? session = SessionCodec.TryOpen(directory.SessionKey!, credential.AccessKey, token);
        Signer? parent = session?.Parent is { } key ? directory.Sessions.FindParent(key, _identities.Root, _identities.Now) : null;
        return (session, parent?.Credential);
    }

    private async Task<(SessionKeys? Keys, IdentityProblem? Problem)> IssueAsync(
        SessionRequest request,
        Func<SecretKey, string, SessionRecord> describe,
        IdentityDirectory? rootAlone,
        CancellationToken cancellationToken)
    {
        TimeSpan duration = request.Duration ?? UsualDuration;
        IdentityProblem? wrong =
            Check(request, duration) ?? await _identities.AllowPolicyAsync(request.Policy, cancellationToken);
        if (wrong is not null)
        {
            return (null, wrong);
        }

        (IdentityDirectory? directory, IdentityProblem? problem) = await _identities.LoadWithSessionKeyAsync(cancellationToken);
        if (directory?.SessionKey is null && rootAlone is not null)
        {
            // Nobody can revoke it; so it is short.
            (directory, duration) = (rootAlone, ShortestDuration);
        }

        if (directory?.SessionKey is not { } sessionKey)
        {
            return (null, problem);
        }

        // Answers name the end in whole seconds.
        IssueStamp stamp = directory == rootAlone ? _identities.Eras.Stamp() : await _identities.Eras.StampAsync(cancellationToken);
        DateTimeOffset now = DateTimeOffset.FromUnixTimeSeconds(stamp.Date.ToUnixTimeSeconds());
        string accessKey = DrawAccessKey();
        SessionRecord record = describe(sessionKey, accessKey) with
        {
            Name = request.Name,
            Started = now,
            Era = stamp.Era,
            Expires = now + duration,
            Revocation = directory.State.LastRevocation,
            Policy = request.Policy,
            IsOfConsole = request.IsOfConsole,
            Role = request.Role,
        };
        (SessionKeys? keys, problem) = await SealAsync(directory, accessKey, record, cancellationToken);

        // Only a caller whom the role trusts may learn its maximum, which reveals that it exists.
        if (keys is not null && request.Role is { } role)
        {
            problem = RoleDuration.CheckSession(directory.State.Roles[role.Name], duration);
        }

        return (problem is null ? keys : null, problem);
    }

    private async Task<(SessionKeys? Keys, IdentityProblem? Problem)> SealAsync(
        IdentityDirectory directory, string accessKey, SessionRecord record, CancellationToken cancellationToken)
    {
        record = record with { Sources = directory.Chain.OriginOf(record).Sources };
        if (SessionCodec.Seal(directory.SessionKey!, accessKey, record, _environment.Entropy) is not { } token)
        {
            return (null, new IdentityProblem(
                IdentityError.TooMany,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"The session token would have more than {SessionCodec.MostTokenLength:N0} characters. Shorten the session policy, or ")
                + "have the identity provider send fewer claims about the user, such as fewer groups."));
        }

        if (token.Length > SessionCodec.EarlierTokenLength && await _identities.AllowLongTokensAsync(cancellationToken) is { } tooEarly)
        {
            return (null, tooEarly);
        }

        // As every node will see the session, which also tells whether the caller's key has ended meanwhile.
        // This also evaluates the trust policy of a role.
        return directory.Sessions.Find(accessKey, token, _identities.Root, record.Started, out Signer? signer) == KeyLookup.Found
            ? (new SessionKeys(signer!.Credential, record.Expires, signer.Identity), null)
            : (null, record.Role is null ? IdentityStore.SignerGone : RoleRefusal);
    }

    private string DrawAccessKey() => _identities.Account.IsStore
        ? KeyPrefix + DrawLetters(Letters, RandomLetters)
        : AccountKey.Create(_identities.Account, DrawLetters(AccountKey.Alphabet, AccountKey.RandomLength));

    private string DrawLetters(string alphabet, int length)
    {
        Span<byte> random = stackalloc byte[length];
        _environment.Entropy.Fill(random);
        Span<char> letters = stackalloc char[length];
        for (int index = 0; index < letters.Length; index++)
        {
            letters[index] = alphabet[random[index] % alphabet.Length];
        }

        return letters.ToString();
    }

    private static IdentityProblem? Check(SessionRequest request, TimeSpan duration)
    {
        (string name, _, string? policy) = request;
        TimeSpan longest = request.Role is null ? LongestDuration : LongestRoleDuration;
        if (name.Length is < 2 or > MostNameLength || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || "_=,.@+-".Contains(letter)))
        {
            return new IdentityProblem(
                IdentityError.InvalidName,
                $"The session name '{name}' is invalid; accepted: 2 to {MostNameLength} letters, digits and _=,.@+-");
        }

        if (duration < ShortestDuration || duration > longest)
        {
            return new IdentityProblem(IdentityError.InvalidExpiry, string.Create(
                CultureInfo.InvariantCulture,
                $"Temporary credentials cannot last {duration.TotalSeconds:0} seconds; accepted: {ShortestDuration.TotalSeconds:0} to "
                + $"{longest.TotalSeconds:0}."));
        }

        return policy is null ? null
            : policy.Length > MostPolicyLength ? new IdentityProblem(
                IdentityError.TooMany,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"The session policy has {policy.Length:N0} characters; at most {MostPolicyLength:N0} are allowed."))
            : IdentityRules.CheckPolicy("", PolicyKind.Session, policy);
    }
}
