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

        string accessKey = FirstSet(parsed.GetValue(AccessKey), "AWS_ACCESS_KEY_ID", "CAIRN_ROOT_USER", environment);
        S3ClientOptions options = new()
        {
            Endpoint = address,
            AccessKey = accessKey,
            SecretKey = FirstSet(parsed.GetValue(SecretKey), "AWS_SECRET_ACCESS_KEY", "CAIRN_ROOT_PASSWORD", environment),
            SessionToken = accessKey == environment("AWS_ACCESS_KEY_ID") && environment("AWS_SESSION_TOKEN") is { Length: > 0 } token
                ? token
                : null,
            IsAnonymous = accessKey.Length == 0 && withoutKey.Length > 0,
            MaxAttempts = MaxAttempts,
            Region = parsed.GetValue(Region)!,
            AcceptsAnyCertificate = parsed.GetValue(Insecure),
        };

        // Where a missing key has a meaning of its own, such as anonymous requests, root's credentials must not take its place.
        // The same applies if AWS's variables suggest that the user means another store.
        return options is { AccessKey: "", SecretKey: "" } && withoutKey.Length == 0
            && FirstSet(given: null, "AWS_PROFILE", "AWS_ENDPOINT_URL", environment).Length == 0
            ? LocalNode.Find(options, hasEndpoint: parsed.GetResult(Endpoint) is { Implicit: false }, environment) ?? options
            : options;
    }

    private static Option<string> Text(string name, string valueName, string description, string preset) => new(name)
    {
        HelpName = valueName,
        Description = description,
        DefaultValueFactory = _ => preset,
    };

    private static string FirstSet(string? given, string first, string second, Func<string, string?> environment) =>
        new[] { given, environment(first), environment(second) }.FirstOrDefault(v => !string.IsNullOrEmpty(v)) ?? "";
}
