using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Settings;

/// <summary>Parses and validates S3's WebsiteConfiguration.</summary>
internal static class WebsiteDocument
{
    /// <summary>S3's limit.</summary>
    private const int MaxRules = 50;

    /// <summary>S3's limit.</summary>
    private const int MaxSizeBytes = 128 << 10;

    private const string Root = "WebsiteConfiguration";

    /// <summary>Validates a client's document, and returns the text to store.</summary>
    /// <exception cref="S3Exception">The document is not valid.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        if (document.Length > MaxSizeBytes)
        {
            throw Malformed($"The document has {document.Length:N0} bytes; at most {MaxSizeBytes:N0} are allowed.");
        }

        XmlElement root = XmlInput.Parse(document, Root);
        _ = Read(root);
        return XmlText.Render(root);
    }

    /// <summary>Reads the stored configuration. One that only a newer release can read disables the website, but not the bucket.</summary>
    public static S3Result<WebsiteModel> Find(BucketSettings settings)
    {
        try
        {
            return settings.Find(SettingNames.Website) is { } text
                ? Read(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root))
                : S3Error.NoSuchWebsiteConfiguration;
        }
        catch (S3Exception)
        {
            return S3Error.ServiceUnavailable.Because(
                "This release cannot read the bucket's website configuration. Apply it again, or run the release that wrote it.");
        }
    }

    private static WebsiteModel Read(XmlElement root)
    {
        if (root.Child("RedirectAllRequestsTo") is { } target)
        {
            if (root.Children.Count > 1)
            {
                throw InvalidArgument(target.Name, "RedirectAllRequestsTo cannot be provided in conjunction with other Routing Rules.");
            }

            string host = ReadHost(target) ?? throw Malformed("RedirectAllRequestsTo needs a HostName.");
            return new WebsiteModel("", null, [new WebsiteRule(ReadProtocol(target), host)]);
        }

        string suffix = root.Child("IndexDocument")?.ChildText("Suffix")?.Trim() ?? throw InvalidArgument(
            "IndexDocument", "A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is empty");
        if (!IsKey(suffix) || suffix.Contains('/', StringComparison.Ordinal))
        {
            throw InvalidArgument("IndexDocument", "The IndexDocument Suffix is not well formed. Use a file name such as index.html.");
        }

        string? errorKey = root.Child("ErrorDocument") is { } error ? error.ChildText("Key") ?? "" : null;
        if (errorKey is not null && !IsKey(errorKey))
        {
            throw InvalidArgument("ErrorDocument", "The ErrorDocument Key is not well formed. Use an object key such as 404.html.");
        }

        XmlElement? rules = root.Child("RoutingRules");
        return rules?.Children.Count switch
        {
            0 => throw Malformed("RoutingRules needs at least one RoutingRule."),
            > MaxRules => throw Invalid($"The configuration has {rules.Children.Count} routing rules; at most {MaxRules} are allowed."),
            _ => new WebsiteModel(suffix, errorKey, [.. rules?.Children.Select(ReadRule) ?? []]),
        };
    }

    private static WebsiteRule ReadRule(XmlElement rule)
    {
        XmlElement? condition = rule.Child("Condition");
        if (condition is { Children.Count: 0 })
        {
            throw Invalid("Condition cannot be empty. To redirect all requests, leave the element out.");
        }

        if (rule.Child("Redirect") is not { Children.Count: > 0 } redirect)
        {
            throw Malformed("Each RoutingRule needs a Redirect with at least one element.");
        }

        WebsiteRule result = new(ReadProtocol(redirect), ReadHost(redirect))
        {
            Prefix = condition?.ChildText("KeyPrefixEquals") ?? "",
            ErrorStatus = ReadStatus(condition?.Child("HttpErrorCodeReturnedEquals"), code => code is >= 400 and <= 599, "400 to 599"),
            NewPrefix = redirect.ChildText("ReplaceKeyPrefixWith"),
            NewKey = redirect.ChildText("ReplaceKeyWith"),
            RedirectStatus =
                ReadStatus(redirect.Child("HttpRedirectCode"), code => code is 301 or 302 or 303 or 307 or 308, "301, 302, 303, 307 or 308")
                ?? StatusCodes.Status301MovedPermanently,
        };
        return result is { NewPrefix: not null, NewKey: not null }
            ? throw Invalid("You can only define ReplaceKeyPrefix or ReplaceKey but not both.")
            : result;
    }

    private static int? ReadStatus(XmlElement? element, Func<long, bool> isAccepted, string accepted) =>
        element is null ? null
        : element.TryReadNumber(out long status) && isAccepted(status) ? (int)status
        : throw Invalid($"{element.Name} must be {accepted}.");

    private static string? ReadProtocol(XmlElement target)
    {
        string? protocol = target.ChildText("Protocol")?.Trim();
        return protocol is null or "http" or "https" ? protocol : throw Invalid("Invalid protocol, protocol can be http or https.");
    }

    // The host name goes into the Location header unchanged. It may be followed by a port and a path.
    private static string? ReadHost(XmlElement target)
    {
        if (target.ChildText("HostName")?.Trim() is not { } host)
        {
            return null;
        }

        bool isValid = !host.AsSpan().ContainsAnyExceptInRange('!', '~')
            && !host.Contains("://", StringComparison.Ordinal)
            && Uri.TryCreate($"http://{host}/", UriKind.Absolute, out _);
        return isValid ? host : throw Invalid("HostName must be an ASCII host name without a protocol, such as www.example.com.");
    }

    private static bool IsKey(string text) => text.Length > 0 && ObjectKey.Check(text) is null;

    private static S3Exception InvalidArgument(string name, string reason) =>
        new(S3Error.InvalidArgument.Because(reason).With("ArgumentName", name));

    private static S3Exception Invalid(string reason) => new(S3Error.InvalidRequest.Because(reason));

    private static S3Exception Malformed(string reason) => new(DocumentShape.Malformed(reason));
}
