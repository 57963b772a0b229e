using System.Buffers.Binary;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>
/// Identifies one register by space, bucket and name. Listings follow the byte order of the encoding.
/// </summary>
/// <remarks>
/// Layout: space (1 byte), bucket ID (8 bytes, big endian), name (raw bytes, UTF-8 for object keys). Object names
/// contain no NUL, so a NUL can separate a name from what follows it.
/// </remarks>
public readonly struct RegisterKey : IEquatable<RegisterKey>, IComparable<RegisterKey>
{
    /// <summary>The number of bytes before the name.</summary>
    public const int HeaderSize = 9;

    private readonly byte[]? _encoded;

    private readonly int _hash;

    // The hash is computed once, because an operation looks the key up a dozen times on every drive.
    private RegisterKey(byte[] encoded)
    {
        HashCode hash = default;
        hash.AddBytes(encoded);
        _encoded = encoded;
        _hash = hash.ToHashCode();
    }

    /// <summary>The whole key as it is stored. Callers must not modify it.</summary>
    public ReadOnlyMemory<byte> Encoded => _encoded;

    public RegisterSpace Space => (RegisterSpace)_encoded![0];

    public BucketId Bucket => new(BinaryPrimitives.ReadUInt64BigEndian(_encoded.AsSpan(1)));

    public ReadOnlyMemory<byte> Name => _encoded.AsMemory(HeaderSize);

    public static RegisterKey Of(RegisterSpace space, BucketId bucket, ReadOnlySpan<byte> name)
    {
        byte[] encoded = new byte[HeaderSize + name.Length];
        encoded[0] = (byte)space;
        BinaryPrimitives.WriteUInt64BigEndian(encoded.AsSpan(1), bucket.Value);
        name.CopyTo(encoded.AsSpan(HeaderSize));
        return new RegisterKey(encoded);
    }

    /// <summary>Takes ownership of an encoded key.</summary>
    /// <exception cref="ArgumentException">The key is shorter than the header.</exception>
    public static RegisterKey FromEncoded(byte[] encoded)
    {
        ArgumentNullException.ThrowIfNull(encoded);
        return encoded.Length < HeaderSize
            ? throw new ArgumentException("A register key must have at least a space and a bucket.", nameof(encoded))
            : new RegisterKey(encoded);
    }

    public bool Equals(RegisterKey other) =>
        _hash == other._hash
        && (ReferenceEquals(_encoded, other._encoded) || Encoded.Span.SequenceEqual(other.Encoded.Span));

    public override bool Equals(object? obj) => obj is RegisterKey other && Equals(other);

    public override int GetHashCode() => _hash;

    public int CompareTo(RegisterKey other) => Encoded.Span.SequenceCompareTo(other.Encoded.Span);

    public static bool operator ==(RegisterKey left, RegisterKey right) => left.Equals(right);

    public static bool operator !=(RegisterKey left, RegisterKey right) => !left.Equals(right);

    public static bool operator <(RegisterKey left, RegisterKey right) => left.CompareTo(right) < 0;

    public static bool operator >(RegisterKey left, RegisterKey right) => left.CompareTo(right) > 0;

    public static bool operator <=(RegisterKey left, RegisterKey right) => left.CompareTo(right) <= 0;

    public static bool operator >=(RegisterKey left, RegisterKey right) => left.CompareTo(right) >= 0;
}
