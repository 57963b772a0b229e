namespace Cairn.Objects.Encryption;

/// <summary>The master keys of a store. They encrypt the data keys of objects, and are nowhere on its drives.</summary>
/// <remarks>
/// Steps of a caller that encrypts: (1) choose a name, Current by default; (2) PrepareAsync; (3) Wrap.
/// Concurrency: any thread.
/// </remarks>
public interface IMasterKeys
{
    /// <summary>What new data keys are encrypted with unless a request names another; null: this node has no master key.</summary>
    string? Current { get; }

    /// <summary>Whether this node has a master key of this name, or knows that objects need one.</summary>
    bool Knows(string name);

    /// <summary>
    /// Has the store remember a master key before the first data key is encrypted with it: a key that is lost later is then missed, and
    /// never replaced by another one. Completes at once from the second call on.
    /// </summary>
    /// <param name="name">Of the master key.</param>
    /// <param name="cancellationToken">The store may or may not remember it.</param>
    /// <returns>None, also when this node has no such key, as Wrap tells; or as a change of a document.</returns>
    ValueTask<ObjectError> PrepareAsync(string name, CancellationToken cancellationToken);

    /// <summary>Encrypts a data key for one place. Waits for nothing.</summary>
    /// <param name="name">Of a master key that PrepareAsync was called for.</param>
    /// <param name="place">What the data key is for; it cannot be decrypted for anything else.</param>
    /// <param name="dataKey">32 bytes.</param>
    /// <returns>Null when this node has no master key of that name, or it was not prepared.</returns>
    WrappedKey? Wrap(string name, string place, ReadOnlySpan<byte> dataKey);

    /// <summary>Decrypts a data key with whichever master key fits, regardless of its name. Waits for nothing.</summary>
    /// <returns>Null if this node lacks the master key, or the data key belongs to another place.</returns>
    byte[]? Unwrap(WrappedKey key, string place);

    /// <summary>Whether a data key is encrypted with the master key that Wrap uses for the same name.</summary>
    bool MatchesName(WrappedKey key, string place);

    /// <summary>Records that the store needs the master key of a data key. Call it before committing the key.</summary>
    /// <returns>None; MasterKeyMissing if no key of this node fits; or the error from changing a document.</returns>
    ValueTask<ObjectError> KeepAsync(WrappedKey key, string place, CancellationToken cancellationToken);

    /// <summary>Records that the store holds a data key for which KeepAsync found no master key.</summary>
    /// <returns>None, or the error from changing a document.</returns>
    ValueTask<ObjectError> NoteMissingAsync(WrappedKey key, string place, CancellationToken cancellationToken);

    /// <summary>Reports the master keys that objects need and this node lacks. Waits for nothing.</summary>
    MasterKeyCoverage GetCoverage();

    /// <summary>What an operator should know of them.</summary>
    MasterKeyReport GetReport();
}
