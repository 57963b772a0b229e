using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;

namespace Cairn.Objects.Salvage;

/// <summary>The keys that the operator has given for decrypting versions.</summary>
/// <param name="unwrap">Decrypts a data key for a place with any master key that fits, or returns null.</param>
/// <param name="customerKeys">The keys of SSE-C. Each is tried for every such version.</param>
public sealed class SalvageKeys(Func<WrappedKey, string, byte[]?> unwrap, IReadOnlyList<CustomerKey> customerKeys)
{
    /// <exception cref="UnreadableVersionException">No key fits.</exception>
    internal ObjectEncryption Open(RegisterKey register, SealedKey key)
    {
        string place = key.PlaceIn(register);
        bool isCustomers = key.Kind == EncryptionKind.SseC;
        byte[]? dataKey = isCustomers
            ? customerKeys.Select(given => given.Unwrap(place, key.Wrapped.Box.Span)).OfType<byte[]>().FirstOrDefault()
            : unwrap(key.Wrapped, place);
        if (dataKey is null)
        {
            throw new UnreadableVersionException(isCustomers
                ? "It is encrypted with a client's key (SSE-C). Pass that key with --customer-key-file."
                : $"It is encrypted with the master key {key.Wrapped.MasterKey}. Pass it with --master-key-file.");
        }

        return ObjectEncryption.Opened(key, new DataKey(dataKey));
    }
}
