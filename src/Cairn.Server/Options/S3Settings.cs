using Cairn.Api.Http;
using Cairn.Api.S3;

namespace Cairn.Server.Options;

/// <summary>The settings for what stands in front of the S3 API: proxies and browsers.</summary>
internal static class S3Settings
{
    public static readonly Setting Proxies = new(
        "TRUSTED_PROXIES",
        "networks",
        "Load balancers whose X-Forwarded-For and X-Forwarded-Proto headers name the client for policies and the audit log. By default "
            + "these headers are ignored.",
        "addresses or networks separated by commas, such as 10.0.0.5,192.168.1.0/24");

    public static readonly Setting CorsOrigins = new(
        "CORS_ALLOW_ORIGIN",
        "origins",
        "Origins whose pages may use the buckets that have no CORS rules of their own. By default there are none.",
        "origins separated by commas, each with one * at most, such as https://*.example.com")
    {
        Aliases = ["MINIO_API_CORS_ALLOW_ORIGIN"],
    };

    /// <summary>Reads these settings. <see cref="Complete"/> adds the other options.</summary>
    public static S3Options Read(ServerOptions options, Action<string> refuse)
    {
        TrustedProxies? proxies = TrustedProxies.Parse(options[Proxies] ?? "");
        if (proxies is null)
        {
            refuse($"{Proxies.Key}: '{options[Proxies]}'; accepted: {Proxies.Accepted}");
        }

        string[] origins = options[CorsOrigins]?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (Array.Find(origins, origin => origin.AsSpan().Count('*') > 1) is { } wrong)
        {
            refuse($"{CorsOrigins.Key}: '{wrong}'; accepted: {CorsOrigins.Accepted}");
        }

        return new S3Options { TrustedProxies = proxies ?? TrustedProxies.None, CorsOrigins = origins };
    }

    public static S3Options Complete(ServerModel model) => model.S3 with
    {
        Region = model.Region ?? S3Options.DefaultRegion,
        AcceptsAnyRegion = model.Region is null,
        Domains = model.Domains,
        AllowSignatureV2 = model.IsSignatureV2Allowed,
        AcceptsPlainCustomerKeys = model.ArePlainCustomerKeysAllowed,
        ObjectOwnership = model.ObjectOwnership,
        LifecycleDay = model.LifecycleDay,
    };
}
