using System.Text;
using Cairn.Drives.Registers;

namespace Cairn.Objects.Encryption;

/// <summary>How a version or an upload is encrypted, and the way to its data key.</summary>
/// <remarks>
/// Invariants: the bytes can be read and written only after <see cref="Open(CustomerKey?)"/> has answered None.
/// Concurrency: one caller.
/// </remarks>
public sealed class ObjectEncryption
{
    /// <summary>MinIO's clients send and expect this before the name of a key.</summary>
    public const string KeyIdPrefix = "arn:aws:kms:";

    private readonly IMasterKeys? _masterKeys;
    private readonly string _place;
    private DataKey? _key;

    internal ObjectEncryption(IMasterKeys? masterKeys, string place, SealedKey key)
    {
        _masterKeys = masterKeys;
        _place = place;
        Sealed = key;
    }

    public EncryptionKind Kind => Sealed.Kind;

    /// <summary>The name of the master key that encrypted the data key; empty for SSE-C.</summary>
    public string MasterKey => Sealed.Wrapped.MasterKey;

    /// <summary>SSE-KMS: the key ID that clients see. Without a label, it has MinIO's form.</summary>
    public string KeyId => Sealed.Label ?? KeyIdPrefix + MasterKey;

    /// <summary>See EncryptionRequest.Context.</summary>
    public string Context => Sealed.Context;

    internal SealedKey Sealed { get; }

    /// <exception cref="InvalidOperationException">It was not opened.</exception>
    internal DataKey Key => _key ?? throw new InvalidOperationException("Encrypted data was used before its key was decrypted.");

    /// <summary>For answers that say how something is encrypted, and read nothing.</summary>
    internal static ObjectEncryption Describe(SealedKey key) => new(masterKeys: null, place: "", key);

    /// <summary>Returns the encryption of a version whose data key the caller has decrypted.</summary>
    internal static ObjectEncryption Opened(SealedKey key, DataKey dataKey) =>
        new(masterKeys: null, place: "", key) { _key = dataKey };

    /// <summary>What the data key of an object is encrypted for: it opens nothing elsewhere.</summary>
    internal static string PlaceOf(RegisterKey register, string context) =>
        $"{register.Bucket}/{Encoding.UTF8.GetString(register.Name.Span)}\0{context}";

    /// <summary>The same for data that may not be encrypted.</summary>
    public static ObjectError Open(ObjectEncryption? encryption, CustomerKey? customerKey) =>
        encryption?.Open(customerKey) ?? (customerKey is null ? ObjectError.None : ObjectError.CustomerKeyNotUsed);

    /// <summary>Decrypts the data key.</summary>
    /// <param name="customerKey">Needed for SSE-C, and only there.</param>
    /// <returns>None, CustomerKeyRequired, CustomerKeyWrong, CustomerKeyNotUsed or MasterKeyMissing.</returns>
    public ObjectError Open(CustomerKey? customerKey)
    {
        if (Kind == EncryptionKind.SseC != customerKey is not null)
        {
            return customerKey is null ? ObjectError.CustomerKeyRequired : ObjectError.CustomerKeyNotUsed;
        }

        byte[]? key = customerKey is null
            ? _masterKeys?.Unwrap(Sealed.Wrapped, _place)
            : customerKey.Unwrap(_place, Sealed.Wrapped.Box.Span);
        if (key is null)
        {
            return customerKey is null ? ObjectError.MasterKeyMissing : ObjectError.CustomerKeyWrong;
        }

        _key = new DataKey(key);
        return ObjectError.None;
    }

    /// <summary>
    /// How a copy is encrypted for which nobody has said it: as the source, or with a key of the store where the client has kept his.
    /// Nothing loses its encryption by being copied.
    /// </summary>
    internal EncryptionRequest ForCopy() => Kind == EncryptionKind.SseKms
        ? new EncryptionRequest(Kind) { MasterKey = MasterKey, Context = Context, Label = Sealed.Label }
        : new EncryptionRequest(EncryptionKind.SseS3);

    /// <param name="partNumber">0: the body is the whole object.</param>
    internal PieceSeal SealOf(int partNumber) => new(Key, partNumber);

    /// <summary>
    /// The ETag of a body. Under SSE-S3 it is the MD5, as everybody expects; a client who chose the key does not want the store to
    /// keep a digest by which others recognise the content.
    /// </summary>
    internal ETag ETagOf(ReadOnlySpan<byte> md5) =>
        Kind == EncryptionKind.SseS3 ? ETag.Of(md5, partCount: 0) : Key.ETagOf(md5);
}
