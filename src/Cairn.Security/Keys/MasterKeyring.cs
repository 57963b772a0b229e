using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;

namespace Cairn.Security.Keys;

/// <summary>The master keys of this node, which can change while it runs.</summary>
/// <remarks>
/// Invariants: a data key is encrypted only with a master key that the store remembers. So a key that is lost is missed by name, and
/// another key under its name is never used: with it, restoring the first one would lose what was written in between.
/// Concurrency: any thread.
/// </remarks>
/// <param name="environment">For nonces and times.</param>
public sealed class MasterKeyring(StoreEnvironment environment) : IMasterKeys
{
    private volatile KeyState _state = new([], null, null);
    private volatile DocumentCatalog? _documents;

    public string? Current => _state.Keys is [var first, ..] ? first.Description.Name : null;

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

    /// <summary>Those that objects need and this node does not have, or has another key in their place.</summary>
    public IReadOnlyList<UsedMasterKey> FindMissing(UsedMasterKeys used)
    {
        ArgumentNullException.ThrowIfNull(used);
        return [.. used.Keys.Where(key => key.Unused is null && Find(key.Name)?.Description.Fingerprint != key.Fingerprint)];
    }

    /// <summary>Returns the keys, with their secrets, as the lines of a key file. Only an encrypted backup may receive them.</summary>
    public string[] Export() => Array.ConvertAll(_state.Keys, key => key.Export());

    public MasterKeyReport GetReport()
    {
        KeyState state = _state;
        return new MasterKeyReport([.. state.Keys.Select(key => key.Description)], state.Source, state.Problem);
    }

    public ValueTask<ObjectError> PrepareAsync(string name, CancellationToken cancellationToken) =>
        Find(name) is not { } key ? ValueTask.FromResult(ObjectError.None)
        : _documents is not { } documents ? ValueTask.FromResult(ObjectError.ReadQuorumLost)

        // The document is looked at each time, in memory: a rotation on any node may have found the key unused.
        : key.IsPrepared && documents.TryFind(UsedMasterKeys.DocumentName, out DocumentResult known) && IsKnown(key, known)
            ? ValueTask.FromResult(ObjectError.None)
            : PrepareAsync(key, documents, cancellationToken);

    public WrappedKey? Wrap(string name, string place, ReadOnlySpan<byte> dataKey) =>
        Find(name) is { IsPrepared: true } key ? key.Wrap(place, dataKey, environment.Entropy) : null;

    public byte[]? Unwrap(WrappedKey key, string place)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Find(key.MasterKey)?.Unwrap(key.Box.Span, place);
    }

    private static bool IsKnown(MasterKey key, DocumentResult found) =>
        found.IsOk
        && found.Document.Decode(UsedMasterKeys.Decode).Find(key.Description.Name) is { IsInUse: true } used
        && used.Fingerprint == key.Description.Fingerprint;

    private async ValueTask<ObjectError> PrepareAsync(MasterKey key, DocumentCatalog documents, CancellationToken cancellationToken)
    {
        if (IsKnown(key, await documents.FindAsync(UsedMasterKeys.DocumentName, cancellationToken)))
        {
            key.IsPrepared = true;
            return ObjectError.None;
        }

        bool isOther = false;
        DocumentResult written = await documents.UpdateAsync(
            UsedMasterKeys.DocumentName,
            present =>
            {
                UsedMasterKeys known = present?.Decode(UsedMasterKeys.Decode) ?? UsedMasterKeys.None;
                UsedMasterKey? used = known.Find(key.Description.Name);
                isOther = used is not null && used.Fingerprint != key.Description.Fingerprint;
                return isOther || used is { IsInUse: true } ? null : known.With(new UsedMasterKey(
                    key.Description.Name, key.Description.Fingerprint, used?.Since ?? environment.Time.GetUtcNow())).Encode();
            },
            cancellationToken);
        key.IsPrepared = !isOther && (key.IsPrepared || written.IsOk);
        return written.Error;
    }

    private MasterKey? Find(string name) => Array.Find(_state.Keys, key => key.Description.Name == name);

    /// <summary>What is known at a time.</summary>
    private sealed record KeyState(MasterKey[] Keys, string? Source, string? Problem);
}
