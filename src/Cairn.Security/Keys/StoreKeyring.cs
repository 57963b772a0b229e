using System.Security.Cryptography;
using System.Text;
using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;

namespace Cairn.Security.Keys;

/// <summary>Makes and opens the store key, under which all secrets of the store are encrypted.</summary>
/// <remarks>
/// Purpose: whoever has the drives, but not the root password, has no secrets. The derivation from the password is slow on
/// purpose: a guess costs as much. Its result is kept, so that a node derives once.
/// Concurrency: any caller; one derivation at a time.
/// See: docs/design/secrets-at-rest.md.
/// </remarks>
/// <param name="password">Of root.</param>
/// <param name="oldPassword">The one before, while it is being changed; else null.</param>
/// <param name="environment">The source of randomness.</param>
public sealed class StoreKeyring(string password, string? oldPassword, StoreEnvironment environment)
{
    /// <summary>OWASP's figure for PBKDF2 with HMAC-SHA-512; about a tenth of a second.</summary>
    private const int DefaultIterations = 210_000;

    /// <summary>More than this from a damaged or forged record would keep a processor busy for minutes.</summary>
    private const int MostIterations = 10_000_000;

    /// <summary>For two wraps, each with all passwords that are known at a time, and some to spare.</summary>
    private const int MostDerived = 16;

    /// <summary>Passwords that a node remembers from before; each costs a derivation where the present one does not open a key.</summary>
    private const int MostOld = 5;

    private const int SaltBytes = 16;
    private const string Kind = "store-key";

    private readonly AsyncLock _gate = new();
    private readonly Dictionary<string, byte[]> _derived = new(StringComparer.Ordinal);

    private volatile RootPasswords _passwords = new(password, oldPassword is null ? [] : [oldPassword]);

    /// <summary>The cost of the derivation for new keys. Only a store for tests may lower it.</summary>
    public int Iterations { get; init; } = DefaultIterations;

    /// <summary>The present password of root.</summary>
    public string RootPassword => _passwords.Present;

    /// <summary>Passwords that the node generated earlier. They are tried after the configured ones.</summary>
    public IReadOnlyList<string> SavedPasswords { get; init; } = [];

    /// <summary>Wrapping keys that the node saved earlier. They are tried after the configured passwords.</summary>
    public IReadOnlyList<byte[]> SpareKeys { get; init; } = [];

    /// <summary>Receives a wrapping key of the present password at each use, and before a new wrap is stored.</summary>
    public Func<byte[], Task>? SaveSpareKeyAsync { get; init; }

    /// <summary>Root has another password from now on; what the one before opens is still opened.</summary>
    public void Change(string present)
    {
        // What is stored may still be under any of them: a change takes its time where there are many accounts, or drives are away.
        RootPasswords before = _passwords;
        _passwords = new RootPasswords(present, [before.Present, .. before.Old.Take(MostOld - 1)]);
    }

    /// <summary>A new key, and how to store it.</summary>
    public async Task<(StoreKeyRecord Record, SecretKey Key)> CreateAsync(CancellationToken cancellationToken)
    {
        string id = environment.Entropy.NextUInt64().ToString("x16", System.Globalization.CultureInfo.InvariantCulture);
        byte[] key = Draw(SecretKey.SizeBytes);
        return (new StoreKeyRecord(id, [await WrapAsync(id, key, _passwords, cancellationToken)]), new SecretKey(key));
    }

    /// <summary>Opens the store key.</summary>
    /// <returns>Null when neither password does.</returns>
    public async Task<SecretKey?> OpenAsync(StoreKeyRecord record, CancellationToken cancellationToken) =>
        (await OpenWithSaltAsync(record, cancellationToken)).Key;

    /// <summary>Also returns the salt of the present password's wrap, or null if there is no such wrap.</summary>
    internal async Task<(SecretKey? Key, byte[]? Salt)> OpenWithSaltAsync(
        StoreKeyRecord record, CancellationToken cancellationToken)
    {
        (byte[]? key, int index, bool isOld) = await UnwrapAsync(record, _passwords, cancellationToken);
        return key is null ? default : (new SecretKey(key), isOld ? null : record.Wraps[index].Salt);
    }

    /// <summary>
    /// What to store in place of a record, so that it opens with the present password, and with the old one no longer than needed.
    /// </summary>
    /// <returns>Null when it can stay as it is, or cannot be opened.</returns>
    public async Task<StoreKeyRecord?> RenewAsync(StoreKeyRecord record, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(record);
        RootPasswords passwords = _passwords;
        (byte[]? key, int index, bool isOld) = await UnwrapAsync(record, passwords, cancellationToken);
        if (key is null)
        {
            return null;
        }

        if (isOld)
        {
            return record with { Wraps = [record.Wraps[index], await WrapAsync(record.Id, key, passwords, cancellationToken)] };
        }

        // A change was given up halfway: the password that it began with is the newest one again.
        bool isLast = index == record.Wraps.Count - 1;
        int other = isLast ? 0 : record.Wraps.Count - 1;
        bool hasOld = passwords.Old.Count > 0 || SpareKeys.Any(spare => Unwrap(record, other, spare) is not null);
        if (!isLast && hasOld)
        {
            return record with { Wraps = [record.Wraps[^1], record.Wraps[index]] };
        }

        // An older password stays good until a node starts with the newest one alone.
        return isLast && index > 0 && !hasOld ? record with { Wraps = [record.Wraps[index]] } : null;
    }

    /// <summary>Without the passwords.</summary>
    public override string ToString() => nameof(StoreKeyring);

    private async Task<StoreKeyWrap> WrapAsync(string id, byte[] key, RootPasswords passwords, CancellationToken cancellationToken)
    {
        byte[] salt = passwords.Salt ??= Draw(SaltBytes);
        byte[] derived = await DeriveAsync(passwords.Present, salt, Iterations, cancellationToken);
        await (SaveSpareKeyAsync?.Invoke(derived) ?? Task.CompletedTask);
        return new StoreKeyWrap(salt, Iterations, new SecretKey(derived).Seal(Kind, id, key, environment.Entropy));
    }

    /// <summary>The key, which wrap it was in, and whether the old password opened it.</summary>
    private async Task<(byte[]? Key, int Index, bool IsOld)> UnwrapAsync(
        StoreKeyRecord record, RootPasswords passwords, CancellationToken cancellationToken)
    {
        foreach (string secret in (string[])[passwords.Present, .. passwords.Old])
        {
            for (int index = record.Wraps.Count - 1; index >= 0; index--)
            {
                if (await UnwrapAsync(record, index, secret, cancellationToken) is { } key)
                {
                    bool isPresent = secret == passwords.Present;
                    passwords.Salt = isPresent && record.Wraps[index].Iterations == Iterations ? record.Wraps[index].Salt : passwords.Salt;
                    return (key, index, !isPresent);
                }
            }
        }

        for (int index = record.Wraps.Count - 1; index >= 0; index--)
        {
            if (await UnwrapWithSavedAsync(record, index, cancellationToken) is { } key)
            {
                return (key, index, true);
            }
        }

        return default;
    }

    private async Task<byte[]?> UnwrapWithSavedAsync(StoreKeyRecord record, int index, CancellationToken stop)
    {
        byte[]? key = SpareKeys.Select(spare => Unwrap(record, index, spare)).FirstOrDefault(found => found is not null);
        foreach (string saved in SavedPasswords)
        {
            key ??= await UnwrapAsync(record, index, saved, stop);
        }

        return key;
    }

    private static byte[]? Unwrap(StoreKeyRecord record, int index, byte[] derived) =>
        new SecretKey(derived).TryOpen(Kind, record.Id, record.Wraps[index].Box) is { Length: SecretKey.SizeBytes } key
            ? key
            : null;

    private async Task<byte[]?> UnwrapAsync(
        StoreKeyRecord record, int index, string secret, CancellationToken cancellationToken)
    {
        StoreKeyWrap wrap = record.Wraps[index];
        if (wrap.Iterations is < 1 or > MostIterations)
        {
            return null;
        }

        byte[] derived = await DeriveAsync(secret, wrap.Salt, wrap.Iterations, cancellationToken);
        byte[]? key = Unwrap(record, index, derived);
        if (key is not null && secret == RootPassword && SaveSpareKeyAsync is not null)
        {
            await SaveSpareKeyAsync(derived);
        }

        return key;
    }

    private async Task<byte[]> DeriveAsync(string secret, byte[] salt, int iterations, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        string name = $"{iterations} {Convert.ToHexString(salt)} {secret}";
        if (_derived.TryGetValue(name, out byte[]? known))
        {
            return known;
        }

        // Requests wait for this key, so it must not queue behind large uploads in the work scheduler.
        // Yielding lets the caller's thread go on.
        await Task.Yield();
        byte[] key = Rfc2898DeriveBytes.Pbkdf2(
            Encoding.UTF8.GetBytes(secret), salt, iterations, HashAlgorithmName.SHA512, SecretKey.SizeBytes);
        if (_derived.Count >= MostDerived)
        {
            _derived.Clear();
        }

        return _derived[name] = key;
    }

    private byte[] Draw(int sizeBytes)
    {
        byte[] bytes = new byte[sizeBytes];
        environment.Entropy.Fill(bytes);
        return bytes;
    }

    /// <summary>Passwords of root at a time.</summary>
    private sealed class RootPasswords(string present, IReadOnlyList<string> old)
    {
        public string Present => present;

        /// <summary>The latest first.</summary>
        public IReadOnlyList<string> Old => old;

        /// <summary>
        /// What the present password was derived with last. All accounts share it: each salt costs a node a derivation.
        /// </summary>
        public byte[]? Salt { get; set; }
    }
}
