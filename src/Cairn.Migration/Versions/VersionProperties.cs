using System.Globalization;
using System.Text;
using Cairn.Client.S3;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>The metadata, tags and locks of a version, in one form for both sides so that they can be compared.</summary>
internal sealed class VersionProperties
{
    public const string LockMode = "x-amz-object-lock-mode";
    public const string LegalHold = "x-amz-object-lock-legal-hold";
    public const string Tagging = "x-amz-tagging";

    private const string RetainUntil = "x-amz-object-lock-retain-until-date";
    private const string UserPrefix = "x-amz-meta-";

    private readonly SortedDictionary<string, string> _headers = new(StringComparer.Ordinal) { ["content-type"] = "binary/octet-stream" };

    /// <exception cref="InvalidDataException">A header is malformed.</exception>
    public VersionProperties(VersionDetails details)
    {
        foreach ((string name, string value) in details.Headers)
        {
            if (Normalize(name, value.Trim(' ', '\t')) is { } kept && (kept.Length > 0 || IsUserMetadata(name)))
            {
                _headers[name] = kept.AsSpan().ContainsAny('\r', '\n', '\0')
                    ? throw new InvalidDataException($"The header {name} contains a control character.")
                    : kept;
            }
        }

        if (details.Tags.Count > 0)
        {
            _headers[Tagging] = string.Join('&', details.Tags.OrderBy(tag => tag.Key, StringComparer.Ordinal)
                .Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}"));
        }

        Digest = CopyMark.ComputeDigest(Comparable.Select(header => $"{header.Name}:{header.Value}"));
        Encryption = details.Headers.GetValueOrDefault("x-amz-server-side-encryption");
        StorageClass = details.Headers.GetValueOrDefault("x-amz-storage-class", "STANDARD");
        Checksum = S3Checksum.Find(details.Headers.GetValueOrDefault);
    }

    /// <summary>The request headers for everything that can change without a new version.</summary>
    public IReadOnlyDictionary<string, string> Headers => _headers;

    /// <summary>A digest of <see cref="Headers"/>.</summary>
    public string Digest { get; }

    public string? Encryption { get; }

    public string StorageClass { get; }

    public S3Checksum? Checksum { get; }

    public bool IsHeld => _headers.GetValueOrDefault(LegalHold) == "ON";

    public bool IsLocked => IsHeld || _headers.ContainsKey(LockMode);

    /// <summary>Whether a legal hold or a retention forbids deleting the version at this moment.</summary>
    public bool IsProtected => IsHeld || (_headers.TryGetValue(RetainUntil, out string? until)
        && DateTimeOffset.Parse(until, CultureInfo.InvariantCulture) > DateTimeOffset.UtcNow);

    // Cairn returns user metadata that is not ASCII as an encoded word (RFC 2047).
    private IEnumerable<(string Name, string Value)> Comparable =>
        from header in _headers
        where header.Key != LegalHold || IsHeld
        select (header.Key, IsUserMetadata(header.Key) && !Ascii.IsValid(header.Value)
            ? $"=?UTF-8?B?{Convert.ToBase64String(Encoding.UTF8.GetBytes(header.Value))}?="
            : header.Value);

    public string NameDifferences(VersionProperties other) => string.Join(
        ", ", Comparable.Except(other.Comparable).Concat(other.Comparable.Except(Comparable)).Select(header => header.Name).Distinct());

    private static bool IsUserMetadata(string name) => name.StartsWith(UserPrefix, StringComparison.Ordinal);

    private static string? Normalize(string name, string value) => name switch
    {
        "content-type" or "content-language" or "content-disposition" or "cache-control" or "expires" => value,
        "x-amz-website-redirect-location" => value,
        "content-encoding" => string.Join(',', value.Split(',').Where(coding => coding.Trim() != "aws-chunked")).Trim(),
        LockMode or LegalHold => value.ToUpperInvariant(),
        RetainUntil when value.Length > 0 =>
            DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset until)
                ? until.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
                : throw new InvalidDataException($"The retention date '{value}' is not valid."),
        _ => IsUserMetadata(name) ? value : null,
    };
}
