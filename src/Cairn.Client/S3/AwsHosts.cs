using System.Text.RegularExpressions;

namespace Cairn.Client.S3;

/// <summary>Recognizes the endpoints of Amazon S3, including those in China and in the European Sovereign Cloud.</summary>
public static partial class AwsHosts
{
    /// <summary>Whether the host of an absolute URL belongs to AWS.</summary>
    public static bool IsAws(Uri endpoint) => AwsDomain().IsMatch(endpoint.Host);

    /// <summary>Returns the same kind of endpoint in another region, or the endpoint itself if AWS has no such one.</summary>
    internal static Uri MoveToRegion(Uri endpoint, string region)
    {
        Match host = PublicEndpoint().Match(endpoint.Host);
        return host.Success
            ? new UriBuilder(endpoint) { Host = $"{host.Groups["kind"]}.{region}.{host.Groups["domain"]}" }.Uri
            : endpoint;
    }

    [GeneratedRegex(@"\.amazonaws\.(com|com\.cn|eu)\.?$")]
    private static partial Regex AwsDomain();

    [GeneratedRegex(@"^(?<kind>s3(-fips)?(\.dualstack)?)([.-][a-z]+(-[a-z]+)+-\d+)?\.(?<domain>amazonaws\.(com|com\.cn|eu))$")]
    private static partial Regex PublicEndpoint();
}
