using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cairn.Cli.Credentials;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Finds the server and the credentials of an object command in flags, variables, AWS profiles and a local node.</summary>
/// <remarks>See: docs/use/objects.md, which lists the sources in the order of their precedence.</remarks>
internal sealed class ConnectionOptions
{
    /// <summary>The AWS CLI's default for both of its timeouts.</summary>
    private const int AwsTimeoutSeconds = 60;

    /// <summary>Timers cannot run for more than a few weeks, so a longer timeout means none.</summary>
    private const int MaxTimeoutSeconds = 24 * 3600;

    private readonly EndpointOptions _flags = new("The S3 server; also read from AWS_ENDPOINT_URL or the profile.");

    private readonly Option<string?> _profile = new("--profile")
    {
        Description = "A profile in ~/.aws/config and ~/.aws/credentials; also read from AWS_PROFILE.",
        HelpName = "name",
    };

    private readonly Option<bool> _virtualHost = new("--virtual-host") { Description = "Use virtual-hosted-style URLs (BUCKET.HOST)." };

    private readonly Option<string?> _caBundle = new("--ca-bundle")
    {
        Description = "A PEM file with the CA certificates to trust; also read from AWS_CA_BUNDLE or the profile.",
        HelpName = "file",
    };

    private readonly Option<bool> _anonymous = new("--no-sign-request")
    {
        Description = "Send anonymous requests, as for a public bucket.",
        Arity = ArgumentArity.Zero,
    };

    private readonly Option<uint?> _readTimeout = Seconds(
        "--cli-read-timeout", "How long a request may make no progress before it is sent again. 0 means no limit.");

    private readonly Option<uint?> _connectTimeout = Seconds(
        "--cli-connect-timeout", "Allow at least this long for connecting. 0 means no limit.");

    public ConnectionOptions(Command command)
    {
        _flags.Endpoint.Aliases.Add("--endpoint-url");
        _flags.Insecure.Aliases.Add("--no-verify-ssl");
        Option[] options =
            [.. _flags.Options, _profile, _virtualHost, _caBundle, _anonymous, _readTimeout, _connectTimeout];
        Array.ForEach(options, command.Add);
    }

    /// <returns>The options, with an empty access key if no credentials were found.</returns>
    /// <exception cref="UsageException">A setting is wrong.</exception>
    public S3ClientOptions Read(ParseResult parsed, Func<string, string?> environment)
    {
        S3ClientOptions options = FindServer(parsed, environment);
        return options with
        {
            TrustedAuthorities = ReadAuthorities(parsed, options.Endpoint, environment),
            StallTimeout = ReadStallTimeout(parsed) ?? options.StallTimeout,
        };
    }

    /// <summary>Returns the profile that applies, and its name if the user has chosen one.</summary>
    public (string? Name, AwsProfile Profile) ReadProfile(ParseResult parsed, Func<string, string?> environment)
    {
        string?[] variables = [environment("AWS_PROFILE"), environment("AWS_DEFAULT_PROFILE")];
        string? name = parsed.GetValue(_profile) ?? Array.Find(variables, value => value is { Length: > 0 });
        var profile = AwsProfile.Read(name ?? "default", environment);
        if (name is not null && !profile.Exists)
        {
            throw new UsageException($"there is no profile named {name} in ~/.aws/config or ~/.aws/credentials");
        }

        return (name, profile);
    }

    /// <summary>
    /// A second server may be private or public, so it is checked against both the bundle and the system.
    /// </summary>
    public X509Certificate2Collection? ReadSecondAuthorities(
        ParseResult parsed, Uri server, Func<string, string?> environment)
    {
        X509Certificate2Collection? authorities = ReadAuthorities(parsed, server, environment);
        if (authorities is not null)
        {
            using X509Store system = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
            authorities.AddRange(system.Certificates);
        }

        return authorities;
    }

    private static Option<uint?> Seconds(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "seconds",
        CustomParser = result =>
        {
            if (!uint.TryParse(result.Tokens[0].Value, out uint seconds))
            {
                result.AddError($"{name}: expected a whole number of seconds");
            }

            return seconds;
        },
    };

    private static int ParseAttempts(string? text)
    {
        if (text is null)
        {
            return EndpointOptions.MaxAttempts;
        }

        if (!int.TryParse(text, out int attempts) || attempts < 1)
        {
            throw new UsageException("AWS_MAX_ATTEMPTS or the profile's max_attempts must be a number from 1");
        }

        return attempts;
    }

    private S3ClientOptions FindServer(ParseResult parsed, Func<string, string?> environment)
    {
        (string? profileName, AwsProfile profile) = ReadProfile(parsed, environment);
        string? ignoresEndpoints = Variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") ?? profile.IgnoresEndpoints;
        if (bool.TryParse(ignoresEndpoints, out bool ignores) && ignores && Flag(_flags.Endpoint) is null
            && (Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL") ?? profile.Endpoint) is not null)
        {
            throw new UsageException(
                "ignore_configured_endpoint_urls is set, and AWS is never the default; add --endpoint");
        }

        string? endpoint = Flag(_flags.Endpoint) ?? Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL");
        bool isProfileChosen = profileName is not null || (endpoint is null && profile is { Endpoint: not null, Keys: not null });
        endpoint ??= profile.Endpoint;
        string? region = Flag(_flags.Region) ?? Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");
        S3ClientOptions options = new()
        {
            Endpoint = EndpointOptions.ParseServer(endpoint ?? parsed.GetValue(_flags.Endpoint)!),
            AccessKey = "",
            SecretKey = "",
            Region = region ?? parsed.GetValue(_flags.Region)!,
            IsPathStyle = !parsed.GetValue(_virtualHost),
            AcceptsAnyCertificate = parsed.GetValue(_flags.Insecure),
            MaxAttempts = ParseAttempts(Variable("AWS_MAX_ATTEMPTS") ?? profile.MaxAttempts),
        };
        S3ClientOptions withProfile = options with
        {
            Region = region ?? profile.Region ?? options.Region,
            IsPathStyle = options.IsPathStyle && !profile.UsesVirtualHosts,
        };

        if (parsed.GetValue(_anonymous))
        {
            return withProfile with { IsAnonymous = true };
        }

        if (FindExplicit(parsed, withProfile, parsed.GetValue(_profile) is null ? Variable : _ => null) is { } found)
        {
            return found;
        }

        if (isProfileChosen)
        {
            return profile.Keys?.ApplyTo(withProfile) ?? throw new UsageException(
                $"the profile {profileName} has no stored keys; for roles and single sign-on, set the variables that "
                + "'aws configure export-credentials --format env' prints, and name the profile in AWS_PROFILE");
        }

        CredentialReader credentials = new(environment);
        return credentials.FindRoot(options)
            ?? (endpoint is null ? credentials.FindRoot(options with { BypassesProxy = true }, "MINIO") : null)
            ?? LocalNode.Find(options, hasEndpoint: endpoint is not null, environment)
            ?? profile.Keys?.ApplyTo(withProfile)
            ?? credentials.FindNodeRoot(options)
            ?? options;

        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;

        string? Flag(Option<string> option) => parsed.GetResult(option) is { Implicit: false } ? parsed.GetValue(option) : null;
    }

    /// <summary>The client has one timeout for connecting and reading, so the longer of the two applies.</summary>
    private TimeSpan? ReadStallTimeout(ParseResult parsed)
    {
        uint? read = parsed.GetValue(_readTimeout);
        uint? connect = parsed.GetValue(_connectTimeout);
        if (read is null && connect is null)
        {
            return null;
        }

        // The client gives an attempt half of its timeout.
        uint seconds = Math.Max(read ?? AwsTimeoutSeconds, connect ?? 0);
        bool isUnlimited = read == 0 || connect == 0 || seconds > MaxTimeoutSeconds;
        return isUnlimited ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(2 * seconds);
    }

    /// <returns>Null if the system's authorities apply.</returns>
    private X509Certificate2Collection? ReadAuthorities(
        ParseResult parsed, Uri server, Func<string, string?> environment)
    {
        if (server.Scheme != Uri.UriSchemeHttps || parsed.GetValue(_flags.Insecure))
        {
            return null;
        }

        AwsProfile profile = ReadProfile(parsed, environment).Profile;
        string?[] sources = [parsed.GetValue(_caBundle), environment("AWS_CA_BUNDLE"), profile.CaBundle];
        if (Array.Find(sources, source => source is { Length: > 0 }) is not { } path)
        {
            return null;
        }

        X509Certificate2Collection authorities = [];
        try
        {
            authorities.ImportFromPemFile(HomeFolder.Expand(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new UsageException($"the CA bundle {path} cannot be read: {failure.Message}");
        }

        if (authorities.Count == 0)
        {
            throw new UsageException(
                $"the CA bundle {path} has no certificate in PEM format; name another in --ca-bundle");
        }

        return authorities;
    }

    private S3ClientOptions? FindExplicit(ParseResult parsed, S3ClientOptions options, Func<string, string?> variable)
    {
        S3ClientOptions withFlags = options with
        {
            AccessKey = parsed.GetValue(_flags.AccessKey)!,
            SecretKey = parsed.GetValue(_flags.SecretKey)!,
        };
        return new CredentialReader(variable).FindExplicit(withFlags) switch
        {
            { AccessKey: "" } => throw new UsageException(
                "a secret key is set, but no access key; set AWS_ACCESS_KEY_ID or --access-key"),
            { SecretKey: "" } => throw new UsageException(
                "an access key is set, but no secret key; set AWS_SECRET_ACCESS_KEY"),
            var found => found,
        };
    }
}
