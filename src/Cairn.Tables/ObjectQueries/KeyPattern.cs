using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables.Engine;

namespace Cairn.Tables.ObjectQueries;

/// <summary>An s3:// address, which names either one key or all keys that match a glob.</summary>
/// <remarks>Invariant: matching takes time linear in the length of the key, whatever the glob is.</remarks>
internal sealed partial class KeyPattern
{
    // S3's limit for a key.
    private const int MaxKeyBytes = 1024;

    // The time to build a matcher grows with their number.
    private const int MaxWildcards = 32;

    private readonly Regex? _rest;

    private KeyPattern(string bucket, string prefix, Regex? rest, int maxDepth) =>
        (Bucket, Prefix, _rest, MaxDepth) = (bucket, prefix, rest, maxDepth);

    public string Bucket { get; }

    /// <summary>The text before the first wildcard, which is the whole key if there is no wildcard.</summary>
    public string Prefix { get; }

    public bool IsExact => _rest is null;

    /// <summary>No matching key contains more slashes.</summary>
    public int MaxDepth { get; }

    public static KeyPattern Parse(string address)
    {
        if (Address().Match(address) is not { Success: true, Groups: [_, { Value: var bucket }, { Value: var key }] })
        {
            throw TableException.Invalid($"An address must have the form {ObjectReference.Scheme}bucket/key, "
                + $"or {ObjectReference.Scheme}bucket/prefix/* for several objects.");
        }

        (string Text, bool IsWildcard)[] parts = [.. Token().Matches(key).Select(token => Read(token.Value))];
        if (parts.Count(part => part.IsWildcard) > MaxWildcards || parts.Sum(part => Encoding.UTF8.GetByteCount(part.Text)) > MaxKeyBytes)
        {
            throw TableException.Invalid($"The key in an address can have at most {MaxKeyBytes} bytes and {MaxWildcards} wildcards.");
        }

        string prefix = string.Concat(parts.TakeWhile(part => !part.IsWildcard).Select(part => part.Text));
        string rest = string.Concat(
            parts.SkipWhile(part => !part.IsWildcard).Select(part => part.IsWildcard ? Translate(part.Text) : Regex.Escape(part.Text)));
        int maxDepth = key.Contains("**", StringComparison.Ordinal) ? int.MaxValue : key.AsSpan().Count('/');
        try
        {
            Regex? matcher = rest.Length == 0 ? null : new($@"^{rest}\z", RegexOptions.NonBacktracking | RegexOptions.Singleline);
            return new KeyPattern(bucket, prefix, matcher, maxDepth);
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            throw TableException.Invalid($"The glob {address} is invalid or too complex. Write a range as [0-9], and a literal [ as [[].");
        }
    }

    public bool Matches(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && (_rest?.IsMatch(key.AsSpan(Prefix.Length)) ?? key == Prefix);

    private static (string Text, bool IsWildcard) Read(string token) => token switch
    {
        ['[', var escaped, ']'] => (escaped.ToString(), false),
        _ => (token, token is ['*' or '?', ..] or ['[', .., ']']),
    };

    private static string Translate(string wildcard) => wildcard switch
    {
        "**/" => "(?:.*/)?",
        "**" => ".*",
        "*" => "[^/]*",
        "?" => @"(?:[^/\p{Cs}]|\p{Cs}{2})",
        ['[', '!', .. var excluded, ']'] => $"[^{EscapeSet(excluded)}-[/]]",
        _ => $"[{EscapeSet(wildcard[1..^1])}-[/]]",
    };

    private static string EscapeSet(string set) =>
        string.Concat(set.Select((letter, index) => letter == '-' && index > 0 && index < set.Length - 1 ? "-" : $@"\u{(int)letter:X4}"));

    [GeneratedRegex(@"^s3://([a-z0-9.-]{3,63})/([^\0]{1,4096})\z")]
    private static partial Regex Address();

    [GeneratedRegex(@"(?<=^|/)\*\*/|\*\*?|\?|\[[^/][^/\]]*\]|\[|[^*?\[]+")]
    private static partial Regex Token();
}
