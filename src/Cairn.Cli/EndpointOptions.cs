using System.CommandLine;
using Cairn.Cli.Credentials;
using Cairn.Client.S3;

namespace Cairn.Cli;

/// <summary>The options that say which endpoint a command talks to, and as whom.</summary>
/// <param name="endpoint">What the endpoint is, for the help.</param>
/// <param name="withoutKey">What happens without an access key, for the help.</param>
internal sealed class EndpointOptions(string endpoint, string withoutKey = "")
{
    /// <summary>The backoffs between so many attempts add up to about five seconds.</summary>
    public const int MaxAttempts = 6;

    public Option<string> Endpoint { get; } = Text("--endpoint", "url", endpoint, "http://127.0.0.1:9000");

    public Option<string> AccessKey { get; } = Text(
        "--access-key", "key", $"The access key; also read from AWS_ACCESS_KEY_ID or CAIRN_ROOT_USER. {withoutKey}".TrimEnd(), "");

    public Option<string> SecretKey { get; } = Text(
        "--secret-key", "secret", "The secret key. Prefer AWS_SECRET_ACCESS_KEY (with AWS_SESSION_TOKEN) or CAIRN_ROOT_PASSWORD.", "");

    public Option<string> Region { get; } = Text("--region", "name", "The region used to sign requests.", "us-east-1");

    public Option<bool> Insecure { get; } = new("--insecure") { Description = "Accept any TLS certificate." };

    public IEnumerable<Option> Options => [Endpoint, AccessKey, SecretKey, Region, Insecure];

    /// <summary>Reads them; what is not usable becomes a problem, and the result must then not be used.</summary>
    public S3ClientOptions Read(ParseResult parsed, Func<string, string?> environment, ICollection<string> problems)
    {
        if (!Uri.TryCreate(parsed.GetValue(Endpoint), UriKind.Absolute, out Uri? address)
            || (address.Scheme != Uri.UriSchemeHttp && address.Scheme != Uri.UriSchemeHttps))
        {
            problems.Add($"{Endpoint.Name}: expected a URL such as http://127.0.0.1:9000");
            address = new Uri("http://invalid");
        }

        S3ClientOptions options = new()
        {
            Endpoint = address,
            AccessKey = parsed.GetValue(AccessKey)!,
            SecretKey = parsed.GetValue(SecretKey)!,
            MaxAttempts = MaxAttempts,
            Region = parsed.GetValue(Region)!,
            AcceptsAnyCertificate = parsed.GetValue(Insecure),
        };

        // AWS's endpoint suggests that the user means another store. Where a missing key has a meaning of its own, such
        // as anonymous requests, a local node's credentials must not take its place.
        S3ClientOptions found = new CredentialReader(environment).Read(
            options,
            allowsLocal: withoutKey.Length == 0 && string.IsNullOrEmpty(environment("AWS_ENDPOINT_URL")),
            hasEndpoint: parsed.GetResult(Endpoint) is { Implicit: false });
        return found with { IsAnonymous = found.AccessKey.Length == 0 && withoutKey.Length > 0 };
    }

    /// <exception cref="UsageException">The text is not the URL of a server.</exception>
    public static Uri ParseServer(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            || url is not { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" })
        {
            throw new UsageException(
                "the endpoint must be a URL such as http://127.0.0.1:9000, without a path or a password");
        }

        return url;
    }

    private static Option<string> Text(string name, string valueName, string description, string preset) => new(name)
    {
        HelpName = valueName,
        Description = description,
        DefaultValueFactory = _ => preset,
    };
}
