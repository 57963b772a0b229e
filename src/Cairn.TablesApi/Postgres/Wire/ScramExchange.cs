using System.Security.Cryptography;
using System.Text;

namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>The server's side of one SCRAM-SHA-256 exchange, without channel binding.</summary>
/// <remarks>
/// Invariant: the salt is random for every exchange, so the challenge does not reveal whether a user exists.
/// See: RFC 5802 and RFC 7677. The secret is not normalized with SASLprep, which leaves ASCII unchanged.
/// </remarks>
internal sealed class ScramExchange
{
    public const string Mechanism = "SCRAM-SHA-256";

    // These are PostgreSQL's defaults.
    private const int Iterations = 4096;
    private const int SaltBytes = 16;
    private const int NonceBytes = 18;

    private readonly byte[] _salt = RandomNumberGenerator.GetBytes(SaltBytes);
    private readonly string _clientFirst;
    private readonly string _expectedFinal;

    public ScramExchange(string clientFirst)
    {
        if (clientFirst.Split(',') is not [("n" or "y") and var binding, "", ['n', '=', ..], ['r', '=', _, ..] clientNonce, ..])
        {
            throw SqlStateException.Malformed("expected the first message of SCRAM, without channel binding");
        }

        string header = $"{binding},,";
        string nonce = clientNonce + Convert.ToBase64String(RandomNumberGenerator.GetBytes(NonceBytes));
        _clientFirst = clientFirst[header.Length..];
        _expectedFinal = $"c={Convert.ToBase64String(Encoding.ASCII.GetBytes(header))},{nonce}";
        Challenge = $"{nonce},s={Convert.ToBase64String(_salt)},i={Iterations}";
    }

    public string Challenge { get; }

    /// <summary>Returns the server's final message, or null if the client has not proved that it knows the secret.</summary>
    public string? Verify(string clientFinal, string secret)
    {
        byte[] transcript = Encoding.UTF8.GetBytes($"{_clientFirst},{Challenge},{_expectedFinal}");
        byte[] salted = Rfc2898DeriveBytes.Pbkdf2(secret, _salt, Iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
        byte[] clientKey = HMACSHA256.HashData(salted, "Client Key"u8);
        byte[] signature = HMACSHA256.HashData(SHA256.HashData(clientKey), transcript);
        byte[] proof = [.. clientKey.Zip(signature, (left, right) => (byte)(left ^ right))];
        string expected = $"{_expectedFinal},p={Convert.ToBase64String(proof)}";
        if (!CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(clientFinal)))
        {
            return null;
        }

        return $"v={Convert.ToBase64String(HMACSHA256.HashData(HMACSHA256.HashData(salted, "Server Key"u8), transcript))}";
    }
}
