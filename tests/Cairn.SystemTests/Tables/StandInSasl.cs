using System.Security.Cryptography;
using System.Text;

namespace Cairn.SystemTests.Tables;

/// <summary>A broker's side of one exchange with PLAIN (RFC 4616) or SCRAM (RFC 5802).</summary>
internal sealed class StandInSasl(string mechanism, string user, string password)
{
    private const int Iterations = 4096;

    private readonly byte[] _salt = RandomNumberGenerator.GetBytes(16);
    private string? _transcript;

    public bool IsComplete { get; private set; }

    /// <summary>Returns the next message for the client, or null if its credentials are wrong.</summary>
    public string? Respond(string message)
    {
        if (mechanism == "PLAIN")
        {
            IsComplete = message == $"\0{user}\0{password}";
            return IsComplete ? "" : null;
        }

        if (_transcript is null)
        {
            string challenge = $"{message.Split(',')[3]}broker,s={Convert.ToBase64String(_salt)},i={Iterations}";
            _transcript = $"{message["n,,".Length..]},{challenge}";
            return message.StartsWith($"n,,n={user},", StringComparison.Ordinal) ? challenge : null;
        }

        HashAlgorithmName hash = new($"SHA{mechanism[^3..]}");
        string[] parts = message.Split(",p=");
        string signed = $"{_transcript},{parts[0]}";
        byte[] proof = Convert.FromBase64String(parts[1]);
        byte[] salted = Rfc2898DeriveBytes.Pbkdf2(password, _salt, Iterations, hash, proof.Length);
        byte[] key = Sign(salted, "Client Key");
        IsComplete = key.Zip(Sign(CryptographicOperations.HashData(hash, key), signed), (a, b) => (byte)(a ^ b)).SequenceEqual(proof);
        return IsComplete ? $"v={Convert.ToBase64String(Sign(Sign(salted, "Server Key"), signed))}" : null;

        byte[] Sign(byte[] secret, string text) => CryptographicOperations.HmacData(hash, secret, Encoding.UTF8.GetBytes(text));
    }
}
