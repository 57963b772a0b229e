using System.Security.Cryptography;
using System.Text;

namespace Cairn.Cluster.Security;

/// <summary>The secret that all nodes of a cluster share.</summary>
/// <remarks>The secret is never used directly as a key. HKDF derives a separate key from it for each purpose.</remarks>
internal sealed class ClusterSecret
{
    // Anyone who records a handshake can test guesses of the secret against it offline.
    private const int MinLength = 16;

    private readonly byte[] _key;

    private ClusterSecret(byte[] key) => _key = key;

    /// <exception cref="ArgumentException">The secret is too short to withstand guessing.</exception>
    public static ClusterSecret Parse(string secret)
    {
        string text = secret.Trim();
        return text.Length >= MinLength
            ? new ClusterSecret(HKDF.Extract(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(text), "cairn cluster 1"u8.ToArray()))
            : throw new ArgumentException($"The cluster secret must have at least {MinLength} characters; use a random value.");
    }

    /// <summary>
    /// Computes a proof that the node in this role knows the secret. The proof is bound to the handshake transcript.
    /// </summary>
    public byte[] Prove(ReadOnlySpan<byte> role, ReadOnlySpan<byte> transcript)
    {
        using IncrementalHash mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Derive("proof"u8, []));
        mac.AppendData(role);
        mac.AppendData(transcript);
        return mac.GetHashAndReset();
    }

    /// <summary>Derives the key for one purpose and one handshake transcript.</summary>
    public byte[] Derive(ReadOnlySpan<byte> purpose, ReadOnlySpan<byte> transcript) => HKDF.Expand(
        HashAlgorithmName.SHA256, _key, FrameSeal.KeySize, [.. purpose, 0, .. SHA256.HashData(transcript)]);

    public override string ToString() => "(secret)";
}
