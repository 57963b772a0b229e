using System.Security.Cryptography;
using System.Text;
using Konscious.Security.Cryptography;

namespace Cairn.MinioCiphers;

/// <summary>Bodies with secrets, as MinIO's administration encrypts them under the secret key of the caller.</summary>
/// <remarks>
/// Layout: salt (32 bytes), algorithm (1), nonce (8), then the text in fragments of 16 KiB, each with its tag.
/// Failure: a body that was changed, or encrypted under another key, is not opened, and nothing of it is given out.
/// See: <see cref="FragmentCipher"/>.
/// </remarks>
public static class SealedBody
{
    private const int SaltSize = 32;
    private const int NonceAt = SaltSize + 1;
    private const int TextAt = NonceAt + FragmentCipher.NonceSize;
    private const int TextSize = FragmentCipher.TextSize;
    private const int FragmentSize = FragmentCipher.FragmentSize;

    private const byte Argon2WithChaCha = 1;
    private const byte Pbkdf2WithAes = 2;
    private const int Pbkdf2Iterations = 8192;
    private const int Argon2Kibibytes = 64 << 10;

    /// <summary>Argon2 takes 64 MiB for each body.</summary>
    private static readonly SemaphoreSlim Derivations = new(2);

    /// <summary>Opens a body.</summary>
    /// <returns>Null when it is no such body, was changed, or another key closed it.</returns>
    public static async Task<byte[]?> OpenAsync(ReadOnlyMemory<byte> body, string secretKey, CancellationToken cancellationToken)
    {
        if (body.Length < TextAt + Aead.TagSize || body.Span[SaltSize] > Pbkdf2WithAes)
        {
            return null;
        }

        byte algorithm = body.Span[SaltSize];
        byte[] salt = body[..SaltSize].ToArray();
        byte[] key = algorithm == Pbkdf2WithAes
            ? DerivePbkdf2(secretKey, salt)
            : await DeriveArgon2Async(secretKey, salt, cancellationToken);
        using FragmentCipher cipher = new(
            key, body.Span.Slice(NonceAt, FragmentCipher.NonceSize), isChaCha: algorithm == Argon2WithChaCha);
        return cipher.Decrypt(body.Span[TextAt..]);
    }

    /// <summary>Closes a body.</summary>
    /// <remarks>
    /// With the cheapest of the derivations that clients know: the signature of the request lets somebody who listens guess the
    /// secret key faster than any of them.
    /// </remarks>
    public static byte[] Seal(ReadOnlySpan<byte> text, string secretKey)
    {
        int fragments = Math.Max(1, (text.Length + TextSize - 1) / TextSize);
        byte[] body = new byte[TextAt + text.Length + (fragments * Aead.TagSize)];
        RandomNumberGenerator.Fill(body.AsSpan(0, TextAt));
        body[SaltSize] = Pbkdf2WithAes;
        using FragmentCipher cipher = new(
            DerivePbkdf2(secretKey, body.AsSpan(0, SaltSize)), body.AsSpan(NonceAt, FragmentCipher.NonceSize), isChaCha: false);
        for (int index = 0; index < fragments; index++)
        {
            ReadOnlySpan<byte> piece = text[(index * TextSize)..Math.Min((index + 1) * TextSize, text.Length)];
            cipher.Encrypt(
                index + 1,
                isLast: index == fragments - 1,
                piece,
                body.AsSpan(TextAt + (index * FragmentSize), piece.Length + Aead.TagSize));
        }

        return body;
    }

    private static byte[] DerivePbkdf2(string secretKey, ReadOnlySpan<byte> salt) => Rfc2898DeriveBytes.Pbkdf2(
        Encoding.UTF8.GetBytes(secretKey), salt, Pbkdf2Iterations, HashAlgorithmName.SHA256, Aead.KeySize);

    private static async Task<byte[]> DeriveArgon2Async(string secretKey, byte[] salt, CancellationToken cancellationToken)
    {
        await Derivations.WaitAsync(cancellationToken);
        try
        {
            using Argon2id argon = new(Encoding.UTF8.GetBytes(secretKey))
            {
                Salt = salt,
                DegreeOfParallelism = 4,
                MemorySize = Argon2Kibibytes,
                Iterations = 1,
            };
            return await argon.GetBytesAsync(Aead.KeySize);
        }
        finally
        {
            Derivations.Release();
        }
    }
}
