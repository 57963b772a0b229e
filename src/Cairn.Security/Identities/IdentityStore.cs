using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;
using Cairn.Security.Eras;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Keys;
using Cairn.Security.Ldap;
using Cairn.Security.Limits;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities;

/// <summary>The users, groups, access keys and policies of one account, which is the store's own unless it says another.</summary>
/// <remarks>
/// Purpose: requests find them in memory; changes are made to the one document that holds them all, against what is there.
/// Consistency: a change counts on all nodes once it is answered. A node that was cut off goes on with what it knows for two
/// seconds at most, and then serves nobody but root. Simultaneous changes are made one after the other.
/// Steps of a change: (1) read the present state, and with it what its author may do by now; (2) change a copy; (3) check that it
/// gives no rights that its author has not; (4) replace the document if it is still the one that was read, else begin again.
/// Concurrency: any caller.
/// </remarks>
public sealed class IdentityStore(
    DocumentCatalog documents, StoreEnvironment environment, StoreKeyring keyring, string rootAccessKey)
{
    /// <summary>The document of the store's own account. The names of the other accounts' documents begin with it.</summary>
    internal const string DocumentName = "identities";

    /// <summary>Changes of one node wait for each other, so only other nodes can be in the way.</summary>
    private const int MostAttempts = 30;

    /// <summary>The bytes that new keys and links leave free, because a revocation needs space too.</summary>
    private const int RevocationReserve = 32 << 10;

    private const string SettingsNotRecorded =
        "This node's root password does not decrypt the stored session key and secrets, so the node has changed "
        + "nothing. Correct the password, or give the previous one in CAIRN_ROOT_PASSWORD_OLD. "
        + "If that is lost, create an access key.";

    private static readonly TimeSpan RenewalPause = TimeSpan.FromSeconds(5);

    internal static readonly IdentityProblem SecretsLocked = new(
        IdentityError.SecretsLocked,
        "Only root can sign in on this node: the users' secret keys are encrypted with a different root password. Start this node with "
        + "that password in CAIRN_ROOT_PASSWORD_OLD, in addition to the current password.");

    internal static readonly IdentityProblem SignerGone = new(
        IdentityError.InvalidAccessKeyId,
        "Your access key is no longer valid: it was removed, disabled or changed while this request was in progress.");

    internal static readonly IdentityProblem SeveralLimits = new(
        IdentityError.ExceedsOwnRights,
        "This access key is also limited by the policy of the credentials that created it, so it cannot request "
        + "temporary credentials or change identities. Use another access key.");

    private readonly Lock _configuring = new();
    private readonly AsyncLock _loading = new();
    private readonly AsyncLock _changing = new();
    private readonly CredentialEras _eras = new(documents, environment.Time);
    private volatile SignInSettings _settings = new() { RootAccessKey = rootAccessKey };
    private string _documentName = DocumentName;
    private AccountDirectory? _accounts;
    private IdentityDirectory? _current;
    private int _failures;
    private IdentityProblem? _lastFailure;
    private Signer? _root;

    /// <summary>The message for the background renewal to report, even if a request has done its work.</summary>
    private string? _renewed;
    private Action<string, bool>? _report;
    private volatile IdentityDirectory? _rootAlone;

    /// <summary>By account, the settings that this node has recorded. It is null until the first renewal.</summary>
    private ConcurrentDictionary<string, SignInSettings>? _recorded;

    public string TablesBucket { get; init; } = AccessRequest.DefaultTablesBucket;

    /// <summary>Reads the policy of the tables bucket, which can admit users whose own policies do not.</summary>
    public Func<string, CancellationToken, Task<PolicyDocument?>>? FindBucketPolicyAsync { get; init; }

    /// <summary>Lists the policies of an account's buckets, which can name a user or a group in advance.</summary>
    public Func<Account, CancellationToken, IAsyncEnumerable<PolicyDocument>>? ListBucketPolicies { get; init; }

    /// <summary>Whose users these are.</summary>
    public Account Account
    {
        get;
        init
        {
            field = value;
            _documentName = AccountDirectory.Folder + value.Id;
        }
    } = Account.Store;

    /// <summary>The other accounts of the store. Only the store's own account has them.</summary>
    public AccountDirectory Accounts => LazyInitializer.EnsureInitialized(ref _accounts, () => new AccountDirectory(
        documents,
        account => new IdentityStore(documents, environment, keyring, account.Id) { Account = account, Main = this }));

    public bool IsRootAllowed => Settings.IsRootAllowed;

    /// <summary>The corrections of the store's clock, which apply to all accounts.</summary>
    public CredentialEras Eras => Main._eras;

    internal SignInSettings Settings => Main._settings;

    /// <summary>The store's own account, which keeps the node's settings for all accounts.</summary>
    private IdentityStore Main { get => field ?? this; init; }

    private IdentityDirectory Empty => field is { } known && IsCurrent(known)
        ? known
        : field = new(new IdentityState(), storeKey: null, version: null) { Account = Account, Settings = Settings };

    /// <summary>Changes the node's settings. The next renewal of the store key records them.</summary>
    public void Configure(Func<SignInSettings, SignInSettings> change)
    {
        lock (_configuring)
        {
            _settings = change(_settings);
            _rootAlone = null;
        }
    }

    /// <summary>The users of an account.</summary>
    public IdentityStore Of(Account account)
    {
        ArgumentNullException.ThrowIfNull(account);
        return account.IsStore ? this : Accounts.Open(account);
    }

    /// <summary>The name of root's own key; of another account its id, since all keys of its root are stored.</summary>
    public string RootAccessKey => rootAccessKey;

    /// <summary>By the clock of the store.</summary>
    public DateTimeOffset Now => environment.Time.GetUtcNow();

    /// <summary>The state of the rate limits of all accounts. Only the store's own account has it.</summary>
    public Allowances Allowances => LazyInitializer.EnsureInitialized(ref field, () => new Allowances(environment.Time));

    /// <summary>Temporary keys.</summary>
    public SessionIssuer Sessions => field ??= new SessionIssuer(this, environment);

    /// <summary>
    /// The credential of root that this node was started with: nothing stored limits it. Null for another account, all of whose keys
    /// are stored.
    /// </summary>
    internal Signer? Root => !Account.IsStore ? null : _root ??= CreateRoot();

    /// <summary>
    /// The identities as they were read last, which may have changed since; null when they never were, or users cannot sign in. Only for
    /// root, who must see what is wrong while too few drives answer to read them.
    /// </summary>
    public IdentityDirectory? LastKnown =>
        Volatile.Read(ref _current) is { IsLocked: false } last && IsCurrent(last) ? last : null;

    /// <summary>
    /// Nobody but root, whose sessions of the web console are sealed by its password then. For a store that can neither read its session
    /// key nor make one: root must see what is wrong.
    /// </summary>
    public IdentityDirectory RootAlone => _rootAlone ??= new IdentityDirectory(new IdentityState(), storeKey: null, version: null)
    {
        Settings = Settings,
        SessionKey = new SecretKey(HMACSHA256.HashData(
            Encoding.UTF8.GetBytes(Root!.Credential.SecretKey), "cairn/1 console of root alone"u8)),
    };

    /// <summary>The identities, if they are in memory and users can sign in.</summary>
    public bool TryGet([NotNullWhen(true)] out IdentityDirectory? directory)
    {
        directory = null;
        if (!documents.TryFind(_documentName, out DocumentResult known))
        {
            return false;
        }

        directory = known.IsOk ? Volatile.Read(ref _current) : Empty;
        return directory is { IsLocked: false } && IsCurrent(directory)
            && (!known.IsOk || directory.Version == known.Document.Version);
    }

    /// <summary>The identities, for a request by a user.</summary>
    /// <returns>Or why nobody but root can be served.</returns>
    public async ValueTask<(IdentityDirectory? Directory, IdentityProblem? Problem)> LoadAsync(
        CancellationToken cancellationToken)
    {
        (IdentityDirectory? directory, IdentityProblem? problem) = await ReadAsync(cancellationToken);
        return directory?.IsLocked == true ? (null, SecretsLocked) : (directory, problem);
    }

    /// <summary>The identities, also where their secrets cannot be decrypted.</summary>
    public async ValueTask<(IdentityDirectory? Directory, IdentityProblem? Problem)> ReadAsync(
        CancellationToken cancellationToken)
    {
        // Many requests need them at once when they have changed: one of these asks the drives. Where they do not answer, its failure is
        // for all that waited, since drives that hang would take as long for each.
        int failures = Volatile.Read(ref _failures);
        using AsyncLock.Holder held = await _loading.AcquireAsync(cancellationToken);
        if (failures != _failures && !documents.TryFind(_documentName, out _))
        {
            return (null, _lastFailure);
        }

        DocumentResult found = await documents.FindAsync(_documentName, cancellationToken);
        if (found.Error == ObjectError.NoSuchDocument)
        {
            return (Empty, null);
        }

        if (!found.IsOk)
        {
            _lastFailure = Describe(found);
            _failures++;
            return (null, _lastFailure);
        }

        if (_current is { } current && IsCurrent(current) && current.Version == found.Document.Version)
        {
            return (current, null);
        }

        try
        {
            IdentityDirectory directory = await OpenAsync(found.Document, cancellationToken);
            await Eras.TryReadAsync(cancellationToken);
            Volatile.Write(ref _current, directory);
            return (directory, null);
        }
        catch (InvalidDataException failure)
        {
            return (null, new IdentityProblem(IdentityError.Unavailable, failure.Message));
        }
    }

    /// <summary>Reads the identities from the drives, which have a change before this node is told of it.</summary>
    /// <exception cref="IOException">Too few drives respond, or the secrets cannot be decrypted.</exception>
    internal async ValueTask<IdentityDirectory> LoadFromDrivesAsync(CancellationToken cancellationToken)
    {
        Document? stored = (await documents.ReadAsync(_documentName, cancellationToken)).OrNone().Demand();
        (IdentityDirectory? cached, IdentityProblem? problem) = await LoadAsync(cancellationToken);
        if (cached is null)
        {
            throw new IOException(problem!.Message);
        }

        return stored is null ? Empty
            : stored.Version == cached.Version ? cached
            : await OpenAsync(stored, cancellationToken);
    }

    /// <summary>The identities with a key for session tokens, which is drawn for the first session.</summary>
    public async ValueTask<(IdentityDirectory? Directory, IdentityProblem? Problem)> LoadWithSessionKeyAsync(
        CancellationToken cancellationToken)
    {
        await FinishRenewalAsync(cancellationToken);
        (IdentityDirectory? directory, IdentityProblem? problem) = await LoadAsync(cancellationToken);
        if (directory is not { SessionKey: null })
        {
            return (directory, problem);
        }

        // Another node, which has the right root password, issues keys with the store key. A new one would end those.
        if (directory.HasWrongPassword)
        {
            return (null, SecretsLocked);
        }

        problem = await AdministerAsync(
            edit => edit.Before.HasWrongPassword ? SecretsLocked : edit.EnsureSessionKey(),
            isNew: false,
            cancellationToken);
        return problem is null ? await LoadAsync(cancellationToken) : (null, problem);
    }

    /// <summary>Tries to create the document if there is none, so that it records the settings of the nodes.</summary>
    public async ValueTask EnsureStoredAsync(CancellationToken cancellationToken)
    {
        if ((await LoadAsync(cancellationToken)).Directory is { Version: null })
        {
            await AdministerAsync(Create, isNew: false, cancellationToken);
        }

        static IdentityProblem? Create(IdentityEdit edit)
        {
            edit.State.IsStoreKeyProvisional = true;
            return edit.Before.Version is null ? null : new(IdentityError.Conflict, "The identities already exist.");
        }
    }

    /// <summary>Encrypts a secret of another part of the store with the store key, for one record of one kind.</summary>
    /// <returns>Text to store; null when the key cannot be had.</returns>
    public async ValueTask<string?> SealAsync(string kind, string name, string secret, CancellationToken cancellationToken) =>
        (await LoadWithSessionKeyAsync(cancellationToken)).Directory?.StoreKey is { } key
            ? key.SealText(kind, name, secret, environment.Entropy)
            : null;

    /// <summary>Decrypts what SealAsync has returned.</summary>
    /// <returns>Null if the key is unavailable or is another one, or if the text is damaged.</returns>
    public async ValueTask<string?> UnsealAsync(string kind, string name, string box, CancellationToken cancellationToken) =>
        (await LoadAsync(cancellationToken)).Directory?.StoreKey?.TryOpenText(kind, name, box);

    /// <summary>Checks the chain of a caller who signed in earlier, and finds the present permissions.</summary>
    /// <returns>The caller as it is now, or the reason why it has no access.</returns>
    public async ValueTask<(Signer? Signer, IdentityProblem? Problem)> FindPresentAsync(
        Signer signer, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(signer);
        (IdentityDirectory? directory, IdentityProblem? problem) =
            IsRootItself(signer) ? (Empty, null) : await LoadAsync(cancellationToken);

        // Root's console session goes on while nobody can read the users.
        Signer? present = directory is not null ? FindPresent(signer, directory)
            : Account.IsStore && signer is { IsUnlimited: true, Identity.Session.IsOfConsole: true }
                ? FindPresent(signer, LastKnown ?? RootAlone) ?? FindPresent(signer, RootAlone)
                : null;
        return (present, present is null ? problem ?? SignerGone : null);
    }

    /// <summary>Finds temporary credentials in the identities of their account.</summary>
    internal KeyLookup FindSession(IdentityDirectory directory, string accessKey, string token, out Signer? signer)
    {
        KeyLookup lookup = OpenSession(directory, accessKey, token, out signer);
        if (signer?.Identity.Session is not { } session)
        {
            return lookup;
        }

        // Root needs the console most when the store cannot be read.
        bool isRootConsole = session.IsOfConsole && signer is { IsUnlimited: true, Identity.Account.IsStore: true };
        bool? hasEnded = Eras.HasEnded(new IssueStamp(session.Era, session.Started));
        if (hasEnded ?? !isRootConsole)
        {
            signer = null;
            return hasEnded is null ? KeyLookup.Unavailable : KeyLookup.Expired;
        }

        return lookup;
    }

    private KeyLookup OpenSession(IdentityDirectory directory, string accessKey, string token, out Signer? signer)
    {
        if (directory is not { SessionKey: null, Account.IsStore: true })
        {
            return directory.Sessions.Find(accessKey, token, directory.Account.IsStore ? Root : null, Now, out signer);
        }

        // This session began without knowing the number of the last revocation, so only the times can be compared.
        KeyLookup lookup = RootAlone.Sessions.Find(accessKey, token, Root, Now, out signer);
        if (signer?.Identity.Session?.Started is { } started
            && directory.State.Revocations.Values.Any(revocation => revocation.Time >= started.AddSeconds(1)))
        {
            (lookup, signer) = (KeyLookup.Unknown, null);
        }

        return lookup;
    }

    /// <summary>The identities of the account that an access key names, for a request that it signed.</summary>
    /// <returns>Or why nobody but root can be served.</returns>
    public ValueTask<(IdentityDirectory? Directory, IdentityProblem? Problem)> LoadForAsync(
        string accessKey, CancellationToken cancellationToken) =>
        AccountKey.TryRead(accessKey, out long account)
            ? Accounts.LoadAsync(account, cancellationToken)
            : LoadAsync(cancellationToken);

    /// <summary>Renews the store key as soon as the drives answer, and says why users cannot sign in where that is so.</summary>
    /// <param name="report">Takes a sentence, and whether it is about a problem.</param>
    /// <param name="cancellationToken">Ends it; nothing is left half done.</param>
    public void StartRenewing(Action<string, bool> report, CancellationToken cancellationToken)
    {
        _report = report;
        LazyInitializer.EnsureInitialized(ref _recorded);
        environment.Work.Start(() => RenewAllAsync(report, cancellationToken));
    }

    private async Task RenewAllAsync(Action<string, bool> report, CancellationToken cancellationToken)
    {
        try
        {
            // The accounts have keys of their own, but the passwords are the same for all. That the new one opens them is said at the end:
            // an operator may then take the old one away.
            HashSet<string> problems = [];
            string? done = await RenewStoreKeyAsync(problems, cancellationToken);
            string? next = "";
            while (next is not null)
            {
                if (await Accounts.ListAsync(next, cancellationToken) is not { } page)
                {
                    await Task.Delay(RenewalPause, environment.Time, cancellationToken);
                    continue;
                }

                foreach ((Account account, _) in page.Accounts)
                {
                    done = await Accounts.Open(account).RenewStoreKeyAsync(problems, cancellationToken) ?? done;
                }

                next = page.Next;
            }

            problems.ToList().ForEach(problem => report(problem, true));
            if (done is not null && problems.Count == 0)
            {
                report(done, false);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
        catch (ObjectDisposedException failure)
        {
            report(failure.Message, true);
        }
    }

    /// <summary>Has a new root password open the secrets from now on, and forgets the one before when it is not given any more.</summary>
    /// <remarks>It also records the node's settings, which ends the credentials that depend on former ones.</remarks>
    /// <returns>Why users cannot sign in, or what has changed; nulls when all is as it was.</returns>
    public async Task<(IdentityProblem? Problem, string? Done)> RenewStoreKeyAsync(CancellationToken cancellationToken)
    {
        SignInSettings settings = Settings;
        ConcurrentDictionary<string, SignInSettings> recorded = LazyInitializer.EnsureInitialized(ref Main._recorded);
        (IdentityProblem? Problem, string? Done) renewal = await RewrapAsync(cancellationToken);
        if (renewal.Problem is not null)
        {
            return renewal;
        }

        (IdentityDirectory? directory, IdentityProblem? problem) = await ReadAsync(cancellationToken);
        if (directory is { HasWrongPassword: true })
        {
            _report?.Invoke(SettingsNotRecorded, false);
            return renewal;
        }

        if (directory is { Version: not null } && !SettingChanges.AreRecorded(directory))
        {
            problem = await ReplaceAsync(SettingChanges.Record, author: null, cancellationToken);
            if (problem is null && SettingChanges.Describe(directory) is { } change)
            {
                _report?.Invoke(change, false);
            }
        }

        if (problem is null && (Account.IsStore || directory?.Version is not null))
        {
            recorded[Account.Id] = settings;
        }

        return (problem, renewal.Done);
    }

    /// <summary>Records the settings before the node issues a credential, which a later record would end.</summary>
    public async ValueTask FinishRenewalAsync(CancellationToken cancellationToken)
    {
        if (Main._recorded is { } recorded && !ReferenceEquals(recorded.GetValueOrDefault(Account.Id), Settings)
            && (await ReadAsync(cancellationToken)).Directory is { HasWrongPassword: false })
        {
            // A failure must not prevent a sign-in. The renewal in the background tries again.
            await RenewStoreKeyAsync(cancellationToken);
        }
    }

    private async Task<(IdentityProblem? Problem, string? Done)> RewrapAsync(CancellationToken cancellationToken)
    {
        DocumentResult found = await documents.FindAsync(_documentName, cancellationToken);
        if (!found.IsOk)
        {
            return (found.Error == ObjectError.NoSuchDocument ? null : Describe(found), null);
        }

        IdentityDirectory directory = await OpenAsync(found.Document, cancellationToken);
        if (directory.IsLocked)
        {
            return (SecretsLocked, null);
        }

        if (directory.State.StoreKey is not { } present || await keyring.RenewAsync(present, cancellationToken) is not { } renewed)
        {
            return (null, null);
        }

        string done = renewed.Wraps.Count > 1
            ? "The new root password decrypts the users' secret keys. The old password also decrypts them "
                + "until a node starts without CAIRN_ROOT_PASSWORD_OLD and without a spare key of that password."
            : "The old root password no longer decrypts the users' secret keys.";
        bool isOvertaken = false;
        IdentityProblem? problem = await ReplaceAsync(
            edit =>
            {
                // Another node may have renewed it for a password that is newer still.
                isOvertaken = edit.State.StoreKey is not { } stored || stored.Id != present.Id
                    || !stored.Wraps[^1].Box.AsSpan().SequenceEqual(present.Wraps[^1].Box);
                if (!isOvertaken)
                {
                    (edit.State.StoreKey, Main._renewed) = (renewed, done);
                }

                return null;
            },
            author: null,
            cancellationToken);
        return problem is not null ? (problem, null)
            : isOvertaken ? await RewrapAsync(cancellationToken)
            : (null, done);
    }

    /// <summary>Root has another password from now on. Temporary keys that it asked for with the one before end.</summary>
    public void ChangeRootPassword(string password)
    {
        keyring.Change(password);
        _root = CreateRoot();
        Configure(settings => settings with { PasswordChanges = settings.PasswordChanges + 1 });
        Accounts.Forget();
    }

    /// <summary>Changes the identities, whoever else is at it.</summary>
    /// <param name="change">Changes the state, or says why not. May be called again with a newer state.</param>
    /// <param name="author">Who asks for it, and must not give more rights than he has.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async Task<IdentityProblem?> ChangeAsync(
        Func<IdentityEdit, IdentityProblem?> change, Signer author, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        ArgumentNullException.ThrowIfNull(author);
        try
        {
            await FinishRenewalAsync(cancellationToken);
            return await ReplaceAsync(change, author, cancellationToken);
        }
        catch (InvalidDataException failure)
        {
            return new IdentityProblem(IdentityError.Unavailable, failure.Message);
        }
    }

    /// <summary>A node that cannot read a policy denies everything to its users. So a new syntax waits until all nodes know it.</summary>
    internal async ValueTask<IdentityProblem?> AllowPolicyAsync(string? json, CancellationToken cancellationToken)
    {
        string? obstacle = (json is null ? null : IdentityDirectory.ReadLimit(json)) switch
        {
            { HasTableActions: true } => await documents.AllowTablePoliciesAsync(cancellationToken),
            { HasNewSyntax: true } => await documents.AllowNewPolicySyntaxAsync(cancellationToken),
            _ => null,
        };
        return obstacle is null ? null : new IdentityProblem(IdentityError.Unavailable, obstacle);
    }

    internal async ValueTask<IdentityProblem?> AllowLongTokensAsync(CancellationToken cancellationToken) =>
        await documents.AllowWiderSettingsAsync("a session token with this many groups and claims", cancellationToken) is { } obstacle
            ? new IdentityProblem(IdentityError.Unavailable, obstacle)
            : null;

    /// <summary>As ChangeAsync, for an administrator of the store, who is not of this account. Makes the account, too.</summary>
    internal async Task<IdentityProblem?> AdministerAsync(
        Func<IdentityEdit, IdentityProblem?> change, bool isNew, CancellationToken cancellationToken)
    {
        try
        {
            return await ReplaceAsync(change, author: null, cancellationToken, isNew);
        }
        catch (InvalidDataException failure)
        {
            return new IdentityProblem(IdentityError.Unavailable, failure.Message);
        }
    }

    /// <summary>Renews the store key of one account once the drives answer.</summary>
    /// <returns>What has changed; null when all is as it was, or there is a problem.</returns>
    private async Task<string?> RenewStoreKeyAsync(HashSet<string> problems, CancellationToken cancellationToken)
    {
        try
        {
            (IdentityProblem? Problem, string? Done) renewal;
            while ((renewal = await RenewStoreKeyAsync(cancellationToken)).Problem?.Error == IdentityError.Unavailable)
            {
                await Task.Delay(RenewalPause, environment.Time, cancellationToken);
            }

            if (renewal.Problem is { } problem)
            {
                problems.Add(problem.Message);
            }

            return Interlocked.Exchange(ref Main._renewed, null) ?? renewal.Done;
        }
        catch (InvalidDataException failure)
        {
            // The others must not wait for an account whose users cannot be read.
            problems.Add(failure.Message);
            return null;
        }
    }

    private async Task<IdentityProblem?> ReplaceAsync(
        Func<IdentityEdit, IdentityProblem?> change, Signer? author, CancellationToken cancellationToken, bool isNew = false)
    {
        using AsyncLock.Holder held = await _changing.AcquireAsync(cancellationToken);
        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            DocumentResult found = await documents.ReadAsync(_documentName, cancellationToken); // (1)
            if (!found.IsOk && found.Error != ObjectError.NoSuchDocument)
            {
                return Describe(found);
            }

            // An account that was removed must not come back through a change of its users that was under way.
            if (!Account.IsStore && found.IsOk == isNew)
            {
                return isNew ? new IdentityProblem(IdentityError.Conflict, $"The account {Account.Id} already exists. Try again.")
                    : IdentityRules.NoSuchAccount(Account.Id);
            }

            IdentityDirectory before = found.IsOk ? await OpenAsync(found.Document, cancellationToken) : Empty;
            Signer? present = author is null ? null : FindPresent(author, before);
            if (author is not null && present is null)
            {
                return SignerGone;
            }

            IdentityEdit edit = await BeginAsync(found.Document, before, cancellationToken);
            IdentityProblem? problem = change(edit) // (2)
                ?? KeyChanges.CheckLimitedAuthor(present, before.State, edit.State)
                ?? await CheckAuthorAsync(present, edit, cancellationToken) // (3)
                ?? await AllowFeaturesAsync(edit, hasAuthor: author is not null, cancellationToken)
                ?? (present is null ? null : KeyOrigins.Record(edit, present));
            if (problem is not null)
            {
                return problem;
            }

            edit.DiscardUnusedStoreKey();
            Endings.Apply(edit, hasAuthor: author is not null);
            if (Main._recorded is not null)
            {
                SettingChanges.Complete(edit);
            }

            byte[] content = IdentityCodec.Encode(edit.State, out int unpacked);
            int reserve = author is not null && edit.State.AccessKeys.Count > before.State.AccessKeys.Count
                ? RevocationReserve
                : 0;
            if (content.Length + reserve > DocumentCatalog.MostContentBytes
                || unpacked + reserve > IdentityCodec.MostUnpacked)
            {
                return new IdentityProblem(IdentityError.TooMany, string.Create(
                    CultureInfo.InvariantCulture,
                    $"The users, keys and policies would take {content.Length:N0} bytes ({unpacked:N0} uncompressed); the limits "
                    + $"are {DocumentCatalog.MostContentBytes - reserve:N0} and "
                    + $"{IdentityCodec.MostUnpacked - reserve:N0} bytes, respectively. "
                    + $"Remove unused users, keys or policies."));
            }

            DocumentResult written = found.IsOk // (4)
                ? await documents.ReplaceAsync(found.Document, content, cancellationToken)
                : await documents.CreateAsync(_documentName, content, cancellationToken);
            if (written.Error is not (ObjectError.PreconditionFailed or ObjectError.Conflict))
            {
                return written.IsOk ? null : Describe(written);
            }
        }

        return new IdentityProblem(IdentityError.Conflict, "There are too many concurrent changes to users and policies. Try again.");
    }

    /// <summary>Refuses a change that some node or site would not enforce.</summary>
    private async ValueTask<IdentityProblem?> AllowFeaturesAsync(
        IdentityEdit edit, bool hasAuthor, CancellationToken cancellationToken)
    {
        if (await AllowPolicyAsync(edit.NewPolicy, cancellationToken) is { } problem)
        {
            return problem;
        }

        bool hasNewRole = edit.State.Roles.Count > edit.Before.State.Roles.Count;
        if (edit.NewFeature is null && !hasNewRole)
        {
            return null;
        }

        // A change to an existing role may take access away, so it never waits for another site.
        bool waitsForSites = hasAuthor && (hasNewRole || edit.IsNewLink);
        byte version = edit.NewFeature is null ? DocumentCatalog.RolesVersion : DocumentCatalog.AccessRulesVersion;
        string? obstacle = waitsForSites && documents.FindOlderSite(version) is { } site
            ? $"Not every site enforces {edit.NewFeature ?? "roles"} yet. {site}"
            : edit.NewFeature is { } feature ? await documents.AllowAccessRuleAsync(feature, cancellationToken)
            : await documents.AllowRolesAsync(cancellationToken);
        return obstacle is null ? null : new IdentityProblem(IdentityError.Unavailable, obstacle);
    }

    private async ValueTask<IdentityProblem?> CheckAuthorAsync(
        Signer? author, IdentityEdit edit, CancellationToken cancellationToken)
    {
        IdentityProblem? problem = author?.Policies?.FurtherLimits is null
            ? await CheckGrantsAsync(author, edit.Before, edit, cancellationToken)
            : SeveralLimits;
        if (problem is null || !edit.IsNewLink || author?.Policies?.VendedFor is not null)
        {
            return problem;
        }

        // An older node would apply the policies of the link's owner, but not those of its creator.
        edit.NewFeature = "the limits of a share link whose creator has a key policy or a session policy";
        return null;
    }

    private async ValueTask<IdentityProblem?> CheckGrantsAsync(
        Signer? author, IdentityDirectory before, IdentityEdit edit, CancellationToken cancellationToken)
    {
        if (author is not { IsUnlimited: false })
        {
            return null;
        }

        bool isOpen = !Account.IsStore
            || await TablesBucketMark.IsClosedAsync(documents, cancellationToken) is { IsOk: true, Value: false };
        PolicyDocument? policy =
            isOpen || FindBucketPolicyAsync is null ? null : await FindBucketPolicyAsync(TablesBucket, cancellationToken);
        Grantor grantor = new(author.Identity, author.Policies, isOpen ? null : TablesBucket, policy)
        {
            HasProviders = Account.IsStore && Settings.Providers?.Keys.Any(name => name != LdapSignIn.Provider) == true,
        };
        IdentityDirectory after = edit.ToDirectory();
        return GrantRule.Check(grantor, before, after, Now) ?? await NameGrants.CheckAsync(
            grantor, before, after, Main.ListBucketPolicies?.Invoke(Account, cancellationToken));
    }

    private Signer CreateRoot() =>
        new(new Credential(rootAccessKey, keyring.RootPassword), new Identity(IdentityKind.Root, rootAccessKey), Policies: null);

    /// <summary>The credential of root that this node was started with: nothing stored limits it.</summary>
    private bool IsRootItself(Signer signer) => Account.IsStore && signer.Credential.AccessKey == rootAccessKey;

    private bool IsCurrent(IdentityDirectory directory) => ReferenceEquals(directory.Settings, Settings);

    /// <summary>Returns null if the chain of the credential has ended since the caller signed in.</summary>
    private Signer? FindPresent(Signer signer, IdentityDirectory directory)
    {
        if (IsRootItself(signer))
        {
            return signer.PasswordChanges < Settings.PasswordChanges ? null : signer;
        }

        Signer? present = null;
        if (signer.Credential.SessionToken is { } token)
        {
            FindSession(directory, signer.Credential.AccessKey, token, out present);
        }
        else if (directory.FindSigner(signer.Credential.AccessKey, Now) is { } key
            && (ReferenceEquals(key, signer) || directory.Chain.Holds(directory.Chain.OriginOf(signer), Now)))
        {
            present = key;
        }

        return present?.Credential == signer.Credential ? present : null;
    }

    /// <summary>A copy to change, with a store key that can encrypt: where nothing is encrypted yet, a new one.</summary>
    private async Task<IdentityEdit> BeginAsync(
        Document? found, IdentityDirectory before, CancellationToken cancellationToken)
    {
        IdentityState state = found is null ? new IdentityState() : IdentityCodec.Decode(found.Content);
        SecretKey? key = before.StoreKey;
        if (key is null && state.AccessKeys.Count == 0)
        {
            (state.StoreKey, key) = await keyring.CreateAsync(cancellationToken);
        }

        return new IdentityEdit(state, before, key, rootAccessKey, environment);
    }

    private async Task<IdentityDirectory> OpenAsync(Document document, CancellationToken cancellationToken)
    {
        IdentityState state = IdentityCodec.Decode(document.Content);
        SignInSettings settings = Settings;
        (SecretKey? key, byte[]? salt) =
            state.StoreKey is null ? default : await keyring.OpenWithSaltAsync(state.StoreKey, cancellationToken);
        return new(state, key, document.Version) { Account = Account, Settings = settings, PasswordSalt = salt };
    }

    private static IdentityProblem Describe(DocumentResult result) => new(
        IdentityError.Unavailable,
        result.Problem ?? result.Error switch
        {
            ObjectError.ReadQuorumLost => "Too few drives are responding to read users and policies. Only root has access; try again.",
            ObjectError.RecordDamaged => $"Only root has access. {RecordFormatException.Damaged}",
            ObjectError.WriteQuorumLost => "Too few drives are accepting writes. Nothing has changed; try again.",
            ObjectError.OutcomeUnknown => "Too few drives confirmed the change: it may or may not take effect. Check before you retry.",
            ObjectError.StorageFull => "The drives are full. Nothing has changed. Free some space, or add drives.",
            _ => $"The users and policies cannot be read or written ({result.Error}). Try again.",
        });
}
