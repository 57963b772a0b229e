namespace Cairn.S3.Settings;

/// <summary>Which pages may send which requests to a bucket, and read what of the answers.</summary>
/// <param name="Origins">With one wildcard at most.</param>
/// <param name="Methods">In upper case.</param>
/// <param name="Headers">Headers that a request may have, with one wildcard at most.</param>
/// <param name="Exposed">Headers of the answer that the page may read, as one header value; null: none.</param>
/// <param name="MaxAge">Seconds for which a browser may remember the answer to a preflight; null: not said.</param>
public sealed record CorsRule(string[] Origins, string[] Methods, string[] Headers, string? Exposed, string? MaxAge)
{
    /// <summary>Every method, as one header value.</summary>
    public string MethodList { get; } = string.Join(", ", Methods);

    /// <summary>Whether it is about an origin.</summary>
    /// <param name="origin">As the browser names it.</param>
    /// <param name="isAny">The rule lets every origin in, and so its answer need not name this one.</param>
    public bool Allows(string origin, out bool isAny)
    {
        isAny = Array.IndexOf(Origins, "*") >= 0;
        return isAny || Array.Exists(Origins, pattern => Fits(pattern, origin, StringComparison.Ordinal));
    }

    public bool AllowsMethod(string method) => Array.IndexOf(Methods, method) >= 0;

    public bool AllowsHeader(string name) =>
        Array.Exists(Headers, pattern => Fits(pattern, name, StringComparison.OrdinalIgnoreCase));

    private static bool Fits(string pattern, string text, StringComparison comparison)
    {
        int star = pattern.IndexOf('*', StringComparison.Ordinal);
        return star < 0
            ? text.Equals(pattern, comparison)
            : text.Length >= pattern.Length - 1
                && text.AsSpan().StartsWith(pattern.AsSpan(0, star), comparison)
                && text.AsSpan().EndsWith(pattern.AsSpan(star + 1), comparison);
    }
}
