namespace Cairn.S3.Settings;

/// <summary>The website configuration of a bucket.</summary>
/// <param name="IndexSuffix">Appended to a path that ends in a slash. It is empty if all requests are redirected.</param>
/// <param name="ErrorKey">The object that is sent with status 403 or 404; null if there is none.</param>
/// <param name="Rules">The redirects, in order. RedirectAllRequestsTo is a single rule without a condition.</param>
internal sealed record WebsiteModel(string IndexSuffix, string? ErrorKey, IReadOnlyList<WebsiteRule> Rules)
{
    /// <summary>Finds the first rule that redirects a request.</summary>
    /// <param name="key">The requested key, without the index suffix.</param>
    /// <param name="errorStatus">The status with which reading the object failed; null before it is read.</param>
    public WebsiteRule? FindRule(string key, int? errorStatus) =>
        Rules.FirstOrDefault(rule => rule.ErrorStatus == errorStatus && key.StartsWith(rule.Prefix, StringComparison.Ordinal));
}
