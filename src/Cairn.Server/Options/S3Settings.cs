using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Objects.Encryption;
using Cairn.Objects.Lifecycle;
using Cairn.S3.Settings;

namespace Cairn.Server.Options;

/// <summary>Reads the options of the S3 API, and holds the settings that only they use.</summary>
internal static class S3Settings
{
    public static readonly Setting Proxies = new(
        "TRUSTED_PROXIES",
        "networks",
        "The trusted load balancers. Their X-Forwarded-For and X-Forwarded-Proto headers identify the client for policies and the "
            + "audit log. By default these headers are ignored.",
        "addresses or networks separated by commas, such as 10.0.0.5,192.168.1.0/24");

    public static readonly Setting CorsOrigins = new(
        "CORS_ALLOW_ORIGIN",
        "origins",
        "The origins allowed to access buckets that have no CORS rules of their own. By default no origin is allowed.",
        "origins separated by commas, each with at most one *, such as https://*.example.com")
    {
        Aliases = ["MINIO_API_CORS_ALLOW_ORIGIN"],
    };

    public static readonly Setting ConsolePath = new(
        "CONSOLE_PATH",
        "path",
        "The URL path under which a proxy serves the web console. The proxy may forward the path or strip it.",
        "a path such as /console, or a URL that ends in it")
    {
        Aliases = ["MINIO_BROWSER_REDIRECT_URL", "CONSOLE_SUBPATH"],
    };

    public static readonly Setting AutoEncryption = new(
        "AUTO_ENCRYPTION",
        "on|off",
        "Whether new objects are encrypted with the current master key (SSE-KMS) when neither the request nor the bucket specifies "
        + "encryption.",
        "on, off")
    {
        Default = "off",
        IsProtection = true,
        Aliases = ["MINIO_KMS_AUTO_ENCRYPTION"],
    };

    public static readonly Setting Labels = new(
        "AWS_LABELS",
        "on|off",
        "Whether AWS's storage classes and KMS key ARNs are accepted as labels. The data does not move.",
        "on, off")
    {
        Default = "off",
    };

    public static S3Options Read(ServerOptions options, ServerOptionsValidator validator)
    {
        string? Check(Setting setting, Func<string, bool> isValid)
        {
            if (options[setting] is { } text && !isValid(text))
            {
                validator.Refuse(setting, $"'{text}' is not valid", null);
                return null;
            }

            return options[setting];
        }

        string? region = Check(ServerSettings.Region, ApiOptions.IsRegion);
        string? domains = Check(ServerSettings.Domain, text => text.Split(',').All(IsHostName));
        string? websiteDomains = Check(WebsiteSettings.Domain, text => text.Split(',').All(IsHostName));
        if (websiteDomains is not null && options[WebsiteSettings.Address] is null)
        {
            validator.Refuse(WebsiteSettings.Domain, "websites need their own port, so also set --website-address", null);
        }

        return new S3Options
        {
            Region = region ?? ApiOptions.DefaultRegion,
            AcceptsAnyRegion = region is null,
            Domains = [.. Split(domains).Select(name => name.Trim('.').ToLowerInvariant())],
            WebsiteDomains = Split(websiteDomains),
            TrustedProxies = TrustedProxies.Parse(Check(Proxies, text => TrustedProxies.Parse(text) is not null) ?? "")!,
            CorsOrigins = Split(Check(CorsOrigins, text => Split(text).All(origin => origin.AsSpan().Count('*') <= 1))),
            ConsoleRoot = ConsoleRoot.Parse(Check(ConsolePath, text => ConsoleRoot.Parse(text) is not null) ?? "")!,
            AllowSignatureV2 = validator.IsOn(ServerSettings.SignatureV2),
            ReplacesMinio = validator.IsOn(MinioMode.Enable),
            AcceptsPlainCustomerKeys = validator.IsOn(ServerSettings.PlainCustomerKeys),
            DefaultEncryption = validator.IsOn(AutoEncryption) ? new EncryptionRequest(EncryptionKind.SseKms) : null,
            AwsLabels = validator.IsOn(Labels) ? AwsLabels.Instant : AwsLabels.Off,
            ObjectOwnership = validator.ReadChoice(
                ServerSettings.ObjectOwnership, "BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter"),
            LifecycleDay = new LifecycleDay(TimeSpan.FromSeconds(
                validator.ReadNumber(ServerSettings.LifecycleDay, 1, ServerLimits.MaxLifecycleDaySeconds))),
        };
    }

    public static bool IsHostName(string name) => Uri.CheckHostName(name.Trim()) == UriHostNameType.Dns;

    private static string[] Split(string? list) =>
        list?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
}
