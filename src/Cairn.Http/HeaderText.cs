using System.Buffers;

namespace Cairn.Http;

/// <summary>The rules for the names and values of headers that are stored with an object.</summary>
public static class HeaderText
{
    /// <summary>Prefix of a user's own headers.</summary>
    public const string UserPrefix = "x-amz-meta-";

    /// <summary>RFC 9110, 5.6.2. The server reads names with other characters, and throws when it is to write one.</summary>
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~");

    /// <summary>Whether a header can have this name.</summary>
    public static bool IsName(string name) => !name.AsSpan().ContainsAnyExcept(NameCharacters);

    public static bool ContainsControl(string text)
    {
        foreach (char c in text)
        {
            if (c is (< ' ' and not '\t') or '\x7F')
            {
                return true;
            }
        }

        return false;
    }
}
