using System.Security.Cryptography;
using System.Text;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;

namespace Cairn.Security.Keys;

/// <summary>The master keys of this node, which can change while it runs.</summary>
/// <remarks>
/// Purpose: a key is identified by its fingerprint, and its name is only a label. A version records the name alone, so
/// the keyring tries the keys of that name and then all others. The authentication tag shows which key fits.
/// Invariants: a data key is encrypted only with a master key that the store has recorded, so a lost key is noticed. A
/// new key is not used while a needed key of the same name is missing, because it has probably replaced that key by
/// mistake.
/// Concurrency: any thread.
/// </remarks>
/// <param name="environment">For nonces and times.</param>
public sealed class MasterKeyring(StoreEnvironment environment) : IMasterKeys
{
    /// <summary>Bounds the document. A survey finds further names once these keys have been added.</summary>
    private const int MaxUnidentified = 100;

    private const int DigestBytes = 8;

    private volatile KeyState _state = new([], null, null);
    private volatile DocumentCatalog? _documents;
    private volatile Observation _observed =
        new(UsedMasterKeys.None, "This node has not yet read which master keys the objects need.");

    public string? Current => _state.Keys is [var first, ..] ? first.Description.Name : null;

    /// <summary>Changes whenever a key is added or removed.</summary>
    internal string Digest
    {
        get
        {
            IEnumerable<string> fingerprints = _state.Keys.Select(key => key.Description.Fingerprint);
            byte[] text = Encoding.UTF8.GetBytes(string.Concat(fingerprints.Order(StringComparer.Ordinal)));
            return Convert.ToHexStringLower(SHA256.HashData(text).AsSpan(0, DigestBytes));
        }
    }

    /// <summary>Where the store remembers which keys were used. Until it is there, none can be prepared.</summary>
    public void Follow(DocumentCatalog documents) => _documents = documents;

    /// <summary>These are the keys from now on.</summary>
    /// <param name="keys">The first one is for new data keys.</param>
    /// <param name="source">Where they come from, for the operator.</param>
    public void Take(IReadOnlyList<MasterKey> keys, string? source)
    {
        ArgumentNullException.ThrowIfNull(keys);

        // A request may be between its two steps with one of the keys that stay.
        MasterKey[] before = _state.Keys;
        MasterKey[] next = [.. keys.Select(key => Array.Find(before, known => known.Description == key.Description) ?? key)];
        _state = new KeyState(next, source, null);
    }

    /// <summary>Notes what is wrong with the source of the keys, or null. Those that are known stay in use.</summary>
    public void Report(string? problem, string? source) => _state = _state with { Problem = problem, Source = source };

    /// <summary>Sets what GetCoverage compares the keys with.</summary>
    /// <param name="used">The keys that the store has recorded; null keeps the last record.</param>
    /// <param name="unknown">Why the record may be incomplete, as a sentence; null if it is complete.</param>
    public void Observe(UsedMasterKeys? used, string? unknown) =>
        _observed = new Observation(used ?? _observed.Used, unknown);

    /// <summary>Returns the recorded keys that objects need and this node does not have under any name.</summary>
    public IReadOnlyList<UsedMasterKey> FindMissing(UsedMasterKeys used)
    {
        ArgumentNullException.ThrowIfNull(used);
        HashSet<string> present = [.. _state.Keys.Select(key => key.Description.Fingerprint)];
        return [.. used.Keys.Where(key => key.Unused is null && !present.Contains(key.Fingerprint))];
    }

    public bool Knows(string name) =>
        Find(name) is not null || _observed.Used.Keys.Any(key => key.Name == name && key.Unused is null);

    public MasterKeyCoverage GetCoverage()
    {
        (UsedMasterKeys used, string? unknown) = _observed;
        IEnumerable<string> lost = FindMissing(used).Select(key =>
            $"This node lacks the master key {key.Name} ({key.Fingerprint}), so it cannot read the objects that are "
            + "encrypted with it. Add the key's line to the master key file on every node.");
        return new MasterKeyCoverage([.. lost, .. used.DescribeUnidentified()], unknown);
    }

    /// <summary>Returns the keys, with their secrets, as the lines of a key file. Only an encrypted backup may receive them.</summary>
    public string[] Export() => Array.ConvertAll(_state.Keys, key => key.Export());

    public MasterKeyReport GetReport()
    {
        KeyState state = _state;
        return new MasterKeyReport([.. state.Keys.Select(key => key.Description)], state.Source, state.Problem);
    }

    public async ValueTask<ObjectError> PrepareAsync(string name, CancellationToken cancellationToken)
    {
        if (Find(name) is not { } key)
        {
            return ObjectError.None;
        }

        ObjectResult<bool> recorded = await RecordAsync(name, key, isNewUse: true, cancellationToken);
        if (recorded.IsOk)
        {
            key.IsPrepared = recorded.Value;
        }

        return recorded.Error;
    }

    public WrappedKey? Wrap(string name, string place, ReadOnlySpan<byte> dataKey) =>
        Find(name) is { IsPrepared: true } key ? key.Wrap(place, dataKey, environment.Entropy) : null;

    public byte[]? Unwrap(WrappedKey key, string place) => Open(key, place)?.DataKey;

    public bool MatchesName(WrappedKey key, string place)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Find(key.MasterKey)?.Unwrap(key.Box.Span, place) is not null;
    }

    public async ValueTask<ObjectError> KeepAsync(WrappedKey key, string place, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Open(key, place) is { } opened
            ? (await RecordAsync(key.MasterKey, opened.Key, isNewUse: false, cancellationToken)).Error
            : ObjectError.MasterKeyMissing;
    }

    public async ValueTask<ObjectError> NoteMissingAsync(
        WrappedKey key, string place, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);

        // If the key arrives before the entry is written, the digest differs, and MasterKeySurvey checks the entry.
        string tried = Digest;
        if (Open(key, place) is not null)
        {
            return await KeepAsync(key, place, cancellationToken);
        }

        return await ChangeAsync(used => AddUnidentified(used, new(key.MasterKey, tried)), cancellationToken);
    }

    private static UsedMasterKeys? AddUnidentified(UsedMasterKeys used, UnidentifiedMasterKey key)
    {
        UnidentifiedMasterKey[] confirmed = [.. used.Unidentified?.Where(known => !known.IsDoubted) ?? []];
        if (confirmed.Length >= MaxUnidentified || Array.Exists(confirmed, known => known.Name == key.Name))
        {
            return null;
        }

        return used with { Unidentified = [.. used.Unidentified?.Where(known => known.Name != key.Name) ?? [], key] };
    }

    /// <summary>Records a key as in use, under the name that versions give it.</summary>
    /// <returns>False if the key must not be used for new data keys.</returns>
    private async ValueTask<ObjectResult<bool>> RecordAsync(
        string name, MasterKey key, bool isNewUse, CancellationToken cancellationToken)
    {
        // The document is checked each time, in memory: a rotation on any node may have found the key unused.
        if (_documents is { } documents
            && documents.TryFind(UsedMasterKeys.DocumentName, out DocumentResult known)
            && known.IsOk
            && UsedMasterKeys.Of(known.Document).Find(name, key.Description.Fingerprint) is { IsInUse: true })
        {
            return true;
        }

        return await WriteRecordAsync(name, key.Description.Fingerprint, isNewUse, cancellationToken);
    }

    private async ValueTask<ObjectResult<bool>> WriteRecordAsync(
        string name, string fingerprint, bool isNewUse, CancellationToken cancellationToken)
    {
        bool isRefused = false;
        ObjectError error = await ChangeAsync(
            used =>
            {
                UsedMasterKey? entry = used.Find(name, fingerprint);
                isRefused = isNewUse && entry is null && FindMissing(used).Any(missing => missing.Name == name);
                return isRefused || entry is { IsInUse: true }
                    ? null
                    : used.With(new UsedMasterKey(name, fingerprint, entry?.Since ?? environment.Time.GetUtcNow()));
            },
            cancellationToken);

        // A list that may be lost proves nothing about any key, so it is no reason to refuse encrypted writes.
        return new ObjectResult<bool>(error == ObjectError.RecordDamaged ? ObjectError.None : error, !isRefused);
    }

    /// <summary>Changes the document, unless the change returns null for the cached copy.</summary>
    private async ValueTask<ObjectError> ChangeAsync(
        Func<UsedMasterKeys, UsedMasterKeys?> change, CancellationToken cancellationToken)
    {
        if (_documents is not { } documents)
        {
            return ObjectError.ReadQuorumLost;
        }

        DocumentResult found = await documents.FindAsync(UsedMasterKeys.DocumentName, cancellationToken);
        if (found.IsOk && change(UsedMasterKeys.Of(found.Document)) is null)
        {
            return ObjectError.None;
        }

        DocumentResult written = await documents.UpdateAsync(
            UsedMasterKeys.DocumentName, present => change(UsedMasterKeys.Of(present))?.Encode(), cancellationToken);
        return written.Error;
    }

    private (MasterKey Key, byte[] DataKey)? Open(WrappedKey wrapped, string place)
    {
        ArgumentNullException.ThrowIfNull(wrapped);
        MasterKey[] keys = _state.Keys;
        return TryKeys(hasSameName: true) ?? TryKeys(hasSameName: false);

        (MasterKey, byte[])? TryKeys(bool hasSameName)
        {
            foreach (MasterKey key in keys)
            {
                bool isCandidate = hasSameName == (key.Description.Name == wrapped.MasterKey);
                if (isCandidate && key.Unwrap(wrapped.Box.Span, place) is { } dataKey)
                {
                    return (key, dataKey);
                }
            }

            return null;
        }
    }

    /// <summary>Returns the first key of a name, which is the one that encrypts.</summary>
    private MasterKey? Find(string name) => Array.Find(_state.Keys, key => key.Description.Name == name);

    /// <summary>What is known at a time.</summary>
    private sealed record KeyState(MasterKey[] Keys, string? Source, string? Problem);

    private sealed record Observation(UsedMasterKeys Used, string? Unknown);
}
