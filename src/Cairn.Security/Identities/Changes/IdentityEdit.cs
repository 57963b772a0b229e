using System.Security.Cryptography;
using System.Text;
using Cairn.Objects.Engine;
using Cairn.Primitives.Clocks;
using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Changes;

/// <summary>The identities while a change works on them.</summary>
/// <remarks>Concurrency: one change.</remarks>
public sealed class IdentityEdit
{
    private readonly StoreEnvironment _environment;
    private SecretKey? _storeKey;

    internal IdentityEdit(
        IdentityState state, IdentityDirectory before, SecretKey? storeKey, string rootAccessKey,
        StoreEnvironment environment)
    {
        Before = before;
        State = state;
        _storeKey = storeKey;
        RootAccessKey = rootAccessKey;
        _environment = environment;
        Now = environment.Time.GetUtcNow();
        ExpiryTime = environment.Time.GetExpiryTime();
    }

    public IdentityState State { get; }

    /// <summary>The identities before this change.</summary>
    public IdentityDirectory Before { get; }

    /// <summary>Names what this change stores that a node of release 0.3.0 would ignore unsafely, or is null.</summary>
    public string? NewFeature { get; set; }

    /// <summary>The change only adds a share link. A link cannot exceed its creator, so it grants nothing.</summary>
    public bool IsNewLink { get; set; }

    /// <summary>Whose users these are.</summary>
    public Account Account => Before.Account;

    /// <summary>Nobody else can have its name.</summary>
    public string RootAccessKey { get; }

    public DateTimeOffset Now { get; }

    /// <summary>Records that ended before this time may be removed. It is earlier than Now after the clock has stepped.</summary>
    public DateTimeOffset ExpiryTime { get; }

    /// <summary>The policy that this change stores; null if it stores none.</summary>
    internal string? NewPolicy { get; private set; }

    /// <summary>Checks a policy that is to be stored.</summary>
    internal IdentityProblem? CheckPolicy(string name, PolicyKind kind, string json)
    {
        NewPolicy = json;
        return IdentityRules.CheckPolicy(name, kind, json);
    }

    /// <summary>Removes the share links that were made with a credential that has ended.</summary>
    internal void EndLinks(Func<AccessKeyRecord, bool> isEnded)
    {
        foreach (string link in State.AccessKeys.Where(pair => isEnded(pair.Value)).Select(pair => pair.Key).ToArray())
        {
            State.AccessKeys.Remove(link);
        }
    }

    /// <summary>Whether a key is new or has another secret. Encrypting the same secret again does not count.</summary>
    internal bool HasNewSecret(string accessKey)
    {
        byte[] box = State.AccessKeys[accessKey].Secret;
        return Before.State.AccessKeys.GetValueOrDefault(accessKey)?.Secret is not { } former
            || !(box.AsSpan().SequenceEqual(former)
                || CryptographicOperations.FixedTimeEquals(Open(box), Open(former)));

        byte[] Open(byte[] secret) => _storeKey?.TryOpen(IdentityDirectory.SecretKind, accessKey, secret) ?? secret;
    }

    /// <summary>A plain counter would repeat its numbers after a backup is restored, and miss later tokens.</summary>
    internal RevocationRecord CreateRevocation()
    {
        State.LastRevocation = Math.Max(State.LastRevocation + 1, Now.ToUnixTimeMilliseconds());
        return new RevocationRecord(State.LastRevocation, Now);
    }

    internal string CreateId()
    {
        Span<byte> random = stackalloc byte[8];
        _environment.Entropy.Fill(random);
        return Convert.ToHexStringLower(random);
    }

    /// <summary>Encrypts the secret of an access key.</summary>
    /// <returns>Null when the store key is locked.</returns>
    internal byte[]? Seal(string accessKey, string secret) => _storeKey?.Seal(
        IdentityDirectory.SecretKind, accessKey, Encoding.UTF8.GetBytes(secret), _environment.Entropy);

    /// <summary>Draws the key of session tokens, if there is none that the store key opens.</summary>
    internal IdentityProblem? EnsureSessionKey()
    {
        if (_storeKey is not null && ToDirectory().SessionKey is null)
        {
            State.IsStoreKeyProvisional = false;
            byte[] key = new byte[SecretKey.SizeBytes];
            _environment.Entropy.Fill(key);
            State.SessionKey = _storeKey.Seal(IdentityDirectory.SessionKeyKind, "", key, _environment.Entropy);
        }

        return null;
    }

    /// <summary>Keeps a store key that this node cannot open, unless the change has used its replacement.</summary>
    /// <remarks>The node's password may be mistyped, and other nodes may need the old key for their secrets.</remarks>
    internal void DiscardUnusedStoreKey()
    {
        if (Before is { StoreKey: null, Version: not null } && State.AccessKeys.Count == 0
            && ToDirectory().SessionKey is null)
        {
            State.StoreKey = Before.State.StoreKey;
            _storeKey = null;
        }
    }

    /// <summary>What the state means as it is now.</summary>
    internal IdentityDirectory ToDirectory() => new(State, _storeKey, version: null)
    {
        Account = Account,
        Settings = Before.Settings,
        PasswordSalt = _storeKey == Before.StoreKey ? Before.PasswordSalt : State.StoreKey?.Wraps[^1].Salt,
    };
}
