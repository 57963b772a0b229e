using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives;

namespace Cairn.Objects.Versions;

/// <summary>Makes the data keys of objects, and finds those of stored ones.</summary>
/// <param name="masterKeys">Null: this node has none.</param>
/// <param name="entropy">Where data keys come from.</param>
/// <param name="requirement">Whether all nodes know encrypted objects.</param>
internal sealed class ObjectKeys(IMasterKeys? masterKeys, IEntropy entropy, VersionRequirement requirement)
{
    /// <summary>Makes the data key of a new object.</summary>
    /// <param name="register">Of the object, also for an upload.</param>
    /// <param name="request">What the client or the bucket asks for.</param>
    /// <param name="cancellationToken">Nothing has happened, but that all nodes may have agreed to know encryption.</param>
    /// <returns>Open; or NoMasterKey, UnknownMasterKey or NodesOutdated.</returns>
    public async ValueTask<ObjectResult<ObjectEncryption>> CreateAsync(
        RegisterKey register, EncryptionRequest request, CancellationToken cancellationToken)
    {
        byte version = request.Label is null ? ProtocolRange.WithEncryption : ProtocolRange.WithLabels;

        // What is refused must not end the way back to older releases: neither by the document that remembers the master key, which
        // wrapping may write, nor by the demand, which comes last.
        if (await requirement.FindObstacleAsync(version, cancellationToken) is not null)
        {
            return ObjectError.NodesOutdated;
        }

        string place = ObjectEncryption.PlaceOf(register, request.Context);
        ObjectResult<WrappedKey> wrapped = await WrapAsync(request, place, cancellationToken);
        if (!wrapped.IsOk)
        {
            return wrapped.Error;
        }

        if (await requirement.EnsureAsync(version, cancellationToken) is not null)
        {
            return ObjectError.NodesOutdated;
        }

        SealedKey key = new(request.Kind, wrapped.Value, request.Context) { Label = request.Label };
        ObjectEncryption made = new(masterKeys, place, key);
        ObjectError opened = made.Open(request.CustomerKey);
        return opened == ObjectError.None ? made : opened;
    }

    /// <summary>Whether this node has the key that a request asks for, and all nodes know encryption.</summary>
    public async ValueTask<ObjectError> CheckAsync(EncryptionRequest request, CancellationToken cancellationToken) =>
        await requirement.FindObstacleAsync(ProtocolRange.WithEncryption, cancellationToken) is not null
            ? ObjectError.NodesOutdated
            : (await WrapAsync(request, place: "", cancellationToken)).Error;

    /// <summary>How a version or an upload is encrypted; null: it is not.</summary>
    /// <param name="register">Of the object, also for an upload.</param>
    /// <param name="fields">Of the version or the upload.</param>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public ObjectEncryption? Find(RegisterKey register, RecordFields fields) => fields.Encryption is { } sealedKey
        ? new ObjectEncryption(masterKeys, sealedKey.PlaceIn(register), sealedKey)
        : null;

    /// <summary>Whether a version that is encrypted in one way already is what a request asks for.</summary>
    public bool IsSame(RecordFields fields, EncryptionRequest? request, CustomerKey? sourceKey) =>
        fields.Encryption is not { } present ? request is null
            : request is not null
                && present.IsSameWish(request, FindNamedKey(request) ?? masterKeys?.Current)
                && (request.CustomerKey is null || request.CustomerKey.IsSame(sourceKey));

    /// <summary>
    /// Call this right before a version is committed whose data key was encrypted some time ago. A rotation that began since would
    /// otherwise take the master key for unused, and the master key may have been taken away.
    /// </summary>
    /// <returns>None; MasterKeyMissing: nobody could read the version; or a quorum error.</returns>
    public async ValueTask<ObjectError> KeepAsync(RegisterKey register, SealedKey? key)
    {
        if (masterKeys is null || key is null or { Kind: EncryptionKind.SseC })
        {
            return ObjectError.None;
        }

        return await masterKeys.KeepAsync(key.Wrapped, key.PlaceIn(register), CancellationToken.None);
    }

    /// <summary>Records the master key of a version that may come from another store, or that the key is missing.</summary>
    /// <returns>None, or the error from changing a document.</returns>
    public async ValueTask<ObjectError> AdoptAsync(
        RegisterKey register, SealedKey? key, CancellationToken cancellationToken)
    {
        if (masterKeys is null || key is null or { Kind: EncryptionKind.SseC })
        {
            return ObjectError.None;
        }

        string place = key.PlaceIn(register);
        ObjectError error = await masterKeys.KeepAsync(key.Wrapped, place, cancellationToken);
        return error == ObjectError.MasterKeyMissing
            ? await masterKeys.NoteMissingAsync(key.Wrapped, place, cancellationToken)
            : error;
    }

    /// <summary>Whether a data key is encrypted with the master key that this node uses for its name.</summary>
    public bool MatchesName(RegisterKey register, SealedKey key) =>
        masterKeys?.MatchesName(key.Wrapped, key.PlaceIn(register)) == true;

    /// <summary>Has the store remember the master key that a rotation encrypts data keys with.</summary>
    public ValueTask<ObjectError> PrepareAsync(string masterKey, CancellationToken cancellationToken) =>
        masterKeys?.PrepareAsync(masterKey, cancellationToken) ?? ValueTask.FromResult(ObjectError.NoMasterKey);

    /// <summary>Encrypts the data key of an object with another master key, which was prepared.</summary>
    /// <exception cref="IOException">This node lacks one of the master keys.</exception>
    public SealedKey Rewrap(RegisterKey register, SealedKey present, string masterKey)
    {
        string place = present.PlaceIn(register);
        byte[] dataKey = masterKeys?.Unwrap(present.Wrapped, place)
            ?? throw new IOException($"The master key {present.Wrapped.MasterKey} is missing on this node or has a different value.");
        WrappedKey wrapped = masterKeys.Wrap(masterKey, place, dataKey)
            ?? throw new IOException($"The master key {masterKey} is missing on this node or has a different value.");
        return present with { Wrapped = wrapped };
    }

    /// <summary>Returns the name of the master key that a request selects, or null for the current key.</summary>
    private string? FindNamedKey(EncryptionRequest request) =>
        request.MasterKey is { } name && (request.Label is null || masterKeys?.Knows(name) == true) ? name : null;

    private async ValueTask<ObjectResult<WrappedKey>> WrapAsync(
        EncryptionRequest request, string place, CancellationToken cancellationToken)
    {
        byte[] dataKey = new byte[DataKey.Size];
        entropy.Fill(dataKey);
        if (request.CustomerKey is { } customerKey)
        {
            return new WrappedKey("", customerKey.Wrap(place, dataKey, entropy));
        }

        if (masterKeys?.Current is not { } current)
        {
            return ObjectError.NoMasterKey;
        }

        string name = FindNamedKey(request) ?? current;
        ObjectError error = await masterKeys.PrepareAsync(name, cancellationToken);
        if (error != ObjectError.None)
        {
            return error;
        }

        WrappedKey? wrapped = masterKeys.Wrap(name, place, dataKey);
        return wrapped is null ? ObjectError.UnknownMasterKey : wrapped;
    }
}
