using System.CommandLine;
using Cairn.Cli.Credentials;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Finds the server and the credentials of an object command in flags, variables, AWS profiles and a local node.</summary>
/// <remarks>See: docs/operating/objects.md, which lists the sources in the order of their precedence.</remarks>
internal sealed class ConnectionOptions
{
    private readonly EndpointOptions _flags = new("The S3 server; also read from AWS_ENDPOINT_URL or the profile.");

    private readonly Option<string?> _profile = new("--profile")
    {
        Description = "A profile in ~/.aws/config and ~/.aws/credentials; also read from AWS_PROFILE.",
        HelpName = "name",
    };

    private readonly Option<bool> _virtualHost = new("--virtual-host") { Description = "Use virtual-hosted-style URLs (BUCKET.HOST)." };

    public ConnectionOptions(Command command)
    {
        _flags.Endpoint.Aliases.Add("--endpoint-url");
        _flags.Insecure.Aliases.Add("--no-verify-ssl");
        _flags.Options.Append(_profile).Append(_virtualHost).ToList().ForEach(command.Add);
    }

    /// <returns>The options, with an empty access key if no credentials were found.</returns>
    /// <exception cref="UsageException">A setting is wrong.</exception>
    public S3ClientOptions Read(ParseResult parsed, Func<string, string?> environment)
    {
        string? profileName = parsed.GetValue(_profile) ?? Variable("AWS_PROFILE");
        var profile = AwsProfile.Read(profileName ?? "default", environment);
        if (profileName is not null && !profile.Exists)
        {
            throw new UsageException($"there is no profile named {profileName} in ~/.aws/config or ~/.aws/credentials");
        }

        string? endpoint = Flag(_flags.Endpoint) ?? Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL");
        bool isProfileChosen = profileName is not null || (endpoint is null && profile is { Endpoint: not null, Keys: not null });
        endpoint ??= profile.Endpoint;
        string? region = Flag(_flags.Region) ?? Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");
        S3ClientOptions options = new()
        {
            Endpoint = ParseEndpoint(endpoint ?? parsed.GetValue(_flags.Endpoint)!),
            AccessKey = "",
            SecretKey = "",
            Region = region ?? parsed.GetValue(_flags.Region)!,
            IsPathStyle = !parsed.GetValue(_virtualHost),
            AcceptsAnyCertificate = parsed.GetValue(_flags.Insecure),
            MaxAttempts = EndpointOptions.MaxAttempts,
        };
        S3ClientOptions withProfile = options with
        {
            Region = region ?? profile.Region ?? options.Region,
            IsPathStyle = options.IsPathStyle && !profile.UsesVirtualHosts,
        };

        if (FindExplicitKeys(parsed, parsed.GetValue(_profile) is null ? Variable : _ => null) is { } keys)
        {
            return keys.ApplyTo(withProfile);
        }

        if (isProfileChosen)
        {
            return profile.Keys?.ApplyTo(withProfile) ?? throw new UsageException(
                $"the profile {profileName} has no stored keys; for roles and single sign-on, set the variables that "
                + "'aws configure export-credentials --format env' prints, and name the profile in AWS_PROFILE");
        }

        return FindRootKeys(Variable, "CAIRN")?.ApplyTo(options)
            ?? (endpoint is null ? FindRootKeys(Variable, "MINIO")?.ApplyTo(options with { BypassesProxy = true }) : null)
            ?? LocalNode.Find(options, hasEndpoint: endpoint is not null, environment)
            ?? profile.Keys?.ApplyTo(withProfile)
            ?? options;

        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;

        string? Flag(Option<string> option) => parsed.GetResult(option) is { Implicit: false } ? parsed.GetValue(option) : null;
    }

    private static Uri ParseEndpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" }
            ? url
            : throw new UsageException("the endpoint must be a URL such as http://127.0.0.1:9000, without a path or a password");

    /// <summary>Reads the variables that configure a node, which a command also has when it runs in the node's container.</summary>
    private static AccessKeys? FindRootKeys(Func<string, string?> variable, string product) => AccessKeys.Find(
        name => variable(name) ?? (variable(name + "_FILE") is { } file && File.Exists(file) ? File.ReadAllText(file).Trim() : null),
        product + "_ROOT_USER",
        product + "_ROOT_PASSWORD");

    private AccessKeys? FindExplicitKeys(ParseResult parsed, Func<string, string?> variable)
    {
        string? key = parsed.GetValue(_flags.AccessKey) is { Length: > 0 } givenKey ? givenKey : variable("AWS_ACCESS_KEY_ID");
        string? secret = parsed.GetValue(_flags.SecretKey) is { Length: > 0 } givenSecret ? givenSecret : variable("AWS_SECRET_ACCESS_KEY");
        secret ??= key is null ? null : variable("CAIRN_ROOT_PASSWORD");
        return (key, secret) switch
        {
            (null, null) => null,
            (null, _) => throw new UsageException("a secret key is set, but no access key; set AWS_ACCESS_KEY_ID or --access-key"),
            (_, null) => throw new UsageException("an access key is set, but no secret key; set AWS_SECRET_ACCESS_KEY"),
            _ => new AccessKeys(key, secret, key == variable("AWS_ACCESS_KEY_ID") ? variable("AWS_SESSION_TOKEN") : null),
        };
    }
}
