using Cairn.Http.Hosting;

namespace Cairn.Server.Options;

/// <summary>The settings of static websites.</summary>
internal static class WebsiteSettings
{
    public static readonly Setting Address = new(
        "WEBSITE_ADDRESS",
        "[host]:port",
        "The listen address for static websites, which serves the public objects of buckets that have a website configuration. "
            + "By default no websites are served.",
        ListenAddress.Accepted);

    public static readonly Setting Domain = new(
        "WEBSITE_DOMAIN",
        "names",
        "The base domains of static websites: BUCKET.DOMAIN serves that bucket. BUCKET.localhost always works, and so does a host "
            + "name that equals a bucket's name. Requires --website-address.",
        "host names separated by commas, such as pages.example.net");
}
