using System.Buffers;
using System.Globalization;

namespace Cairn.Security.Keys;

/// <summary>Master keys as text: <c>name:key</c>, one a line, the key in base64.</summary>
/// <remarks>
/// Failure: a text with a mistake does not count at all. Passing over a line could give new objects another key than the operator
/// chose. Messages name the line and never quote it: what stands there may be the key.
/// </remarks>
public static class MasterKeyText
{
    /// <summary>How to make a line; openssl is on nearly every machine.</summary>
    public const string Recipe = "echo \"NAME:$(openssl rand -base64 32)\"";

    public const string Accepted = "name:key, with a name of up to 128 letters, digits and ._-/ and a key of 32 bytes in base64";

    /// <summary>Far more than a store has in use at a time; each look at a file parses all of them.</summary>
    private const int MostKeys = 1000;

    private const int LongestName = 128;

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/");

    /// <summary>Whether a master key can have the name.</summary>
    public static bool IsName(ReadOnlySpan<char> name) =>
        name.Length is > 0 and <= LongestName && !name.ContainsAnyExcept(NameCharacters);

    /// <summary>Reads all keys. Empty lines, and those that begin with #, are comments. Keys may share a name.</summary>
    /// <returns>At least one, in the order of the lines.</returns>
    /// <exception cref="InvalidDataException">What is wrong, as a sentence without its full stop.</exception>
    public static IReadOnlyList<MasterKey> Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var keys = new List<MasterKey>();
        int number = 0;
        foreach (ReadOnlySpan<char> raw in text.AsSpan().EnumerateLines())
        {
            number++;
            ReadOnlySpan<char> line = raw.Trim();
            if (line.IsEmpty || line[0] == '#')
            {
                continue;
            }

            MasterKey key = ParseLine(line, number);
            if (!keys.Exists(other => other.Description == key.Description))
            {
                keys.Add(key);
            }
        }

        return keys.Count switch
        {
            0 => throw new InvalidDataException("it contains no key; generate a key line with " + Recipe),
            > MostKeys => throw new InvalidDataException(
                string.Create(CultureInfo.InvariantCulture, $"it contains {keys.Count} keys; the limit is {MostKeys}")),
            _ => keys,
        };
    }

    private static MasterKey ParseLine(ReadOnlySpan<char> line, int number)
    {
        int colon = line.IndexOf(':');
        if (colon < 0 || !IsName(line[..colon].Trim()))
        {
            throw Wrong(number, "is malformed; accepted: " + Accepted);
        }

        ReadOnlySpan<char> encoded = line[(colon + 1)..].Trim();
        byte[] key = new byte[encoded.Length];
        if (!Convert.TryFromBase64Chars(encoded, key, out int size))
        {
            throw Wrong(number, "has a key that is not valid base64; it may be truncated");
        }

        return size == SecretKey.SizeBytes
            ? new MasterKey(line[..colon].Trim().ToString(), key[..size])
            : throw Wrong(number, string.Create(
                CultureInfo.InvariantCulture, $"has a key of {size} bytes instead of {SecretKey.SizeBytes}; generate one with {Recipe}"));
    }

    private static InvalidDataException Wrong(int line, string problem) =>
        new(string.Create(CultureInfo.InvariantCulture, $"line {line} {problem}"));
}
