using System.Globalization;
using System.Text;
using Cairn.Http;
using Cairn.Http.Errors;
using Cairn.Http.Xml;

namespace Cairn.S3.Settings;

/// <summary>The rules of a bucket for pages of other origins; the first that fits a request decides.</summary>
public sealed record CorsRules(IReadOnlyList<CorsRule> Rules)
{
    /// <summary>S3's limit.</summary>
    private const int MaxRules = 100;

    /// <summary>S3's limit, in bytes.</summary>
    private const int MaxSize = 64 << 10;

    private const int MaxIdLength = 255;
    private const string Root = "CORSConfiguration";

    /// <summary>A browser ignores the wildcard for a request with credentials, so the headers that uploads need are named too.</summary>
    private const string ExposedByDefault = "ETag, Content-Range, Content-Disposition, x-amz-version-id, x-amz-request-id, *";

    private static readonly string[] KnownMethods = ["GET", "PUT", "POST", "DELETE", "HEAD"];

    /// <exception cref="S3Exception">MalformedXML or InvalidRequest, with the reason.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        if (document.Length > MaxSize)
        {
            throw Malformed($"The document has {document.Length:N0} bytes; at most {MaxSize:N0} are allowed.");
        }

        XmlElement root = XmlInput.Parse(document, Root);
        _ = Read(root);
        return XmlText.Render(root);
    }

    /// <summary>The rule that lets these origins send any request; null if there are none.</summary>
    public static CorsRules? AllowAll(IReadOnlyList<string> origins) =>
        origins.Count == 0 ? null : new CorsRules([new CorsRule([.. origins], KnownMethods, ["*"], ExposedByDefault, MaxAge: null)]);

    /// <summary>Reads a kept document.</summary>
    public static CorsRules Read(string text) => Read(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root));

    /// <summary>The first rule for an origin, a method and the headers that a browser asks for.</summary>
    public CorsRule? Find(string origin, string method, ReadOnlySpan<string> headers, out bool isAny)
    {
        isAny = false;
        foreach (CorsRule rule in Rules)
        {
            if (rule.AllowsMethod(method) && rule.Allows(origin, out isAny) && AllowsAll(rule, headers))
            {
                return rule;
            }
        }

        return null;
    }

    private static bool AllowsAll(CorsRule rule, ReadOnlySpan<string> headers)
    {
        foreach (string header in headers)
        {
            if (!rule.AllowsHeader(header))
            {
                return false;
            }
        }

        return true;
    }

    private static CorsRules Read(XmlElement root)
    {
        CorsRule[] rules = [.. root.ChildrenNamed("CORSRule").Select(ReadRule)];
        return rules.Length is > 0 and <= MaxRules
            ? new CorsRules(rules)
            : throw Malformed($"The configuration has {rules.Length} rules; it must have 1 to {MaxRules}.");
    }

    private static CorsRule ReadRule(XmlElement rule)
    {
        string[] methods = Texts(rule, "AllowedMethod");
        string[] origins = Texts(rule, "AllowedOrigin");
        string[] headers = Texts(rule, "AllowedHeader");
        string[] exposed = Texts(rule, "ExposeHeader");
        if (methods.Length == 0 || origins.Length == 0)
        {
            throw Malformed("Each CORSRule needs an AllowedMethod and an AllowedOrigin.");
        }

        if (Array.Find(methods, method => !KnownMethods.Contains(method)) is { } unknown)
        {
            throw Invalid($"Found unsupported HTTP method in CORS config. Unsupported method is {unknown}");
        }

        RequireOneWildcard("AllowedOrigin", origins);
        RequireOneWildcard("AllowedHeader", headers);
        // They go into a header of every answer, where a line break would begin another one.
        if (Array.Find(exposed, name => name.Contains('*', StringComparison.Ordinal) || !HeaderText.IsName(name)) is { } bad)
        {
            throw Invalid($"ExposeHeader \"{bad}\" is not a valid header name. ExposeHeader does not support wildcards.");
        }

        if (rule.ChildText("ID")?.Length > MaxIdLength)
        {
            throw Malformed($"An ID can have at most {MaxIdLength} characters.");
        }

        return new CorsRule(
            origins, methods, headers, exposed.Length == 0 ? null : string.Join(", ", exposed), ReadMaxAge(rule));
    }

    private static string? ReadMaxAge(XmlElement rule) => rule.Child("MaxAgeSeconds") switch
    {
        null => null,
        var age when age.TryReadNumber(out long seconds) && seconds <= int.MaxValue =>
            seconds.ToString(CultureInfo.InvariantCulture),
        _ => throw Malformed("MaxAgeSeconds must be a number of seconds."),
    };

    private static string[] Texts(XmlElement rule, string name)
    {
        string[] texts = [.. rule.ChildrenNamed(name).Select(child => child.Text.Trim())];
        return Array.IndexOf(texts, "") < 0 ? texts : throw Malformed($"{name} must not be empty.");
    }

    private static void RequireOneWildcard(string element, string[] patterns)
    {
        if (Array.Find(patterns, pattern => pattern.AsSpan().Count('*') > 1) is { } pattern)
        {
            throw Invalid($"{element} \"{pattern}\" can not have more than one wildcard.");
        }
    }

    private static S3Exception Invalid(string reason) => new(S3Error.InvalidRequest.Because(reason));

    private static S3Exception Malformed(string reason) =>
        new(DocumentShape.Malformed(reason));
}
