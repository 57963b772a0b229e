using System.CommandLine;
using Cairn.Client.S3;

namespace Cairn.Cli;

/// <summary>The options and variables that say how a command reaches a second S3 server.</summary>
/// <param name="regionHelp">The description of the region, for the help.</param>
public sealed class TargetOptions(string regionHelp)
{
    public const string KeyVariable = "TARGET_ACCESS_KEY_ID";
    public const string SecretVariable = "TARGET_SECRET_ACCESS_KEY";
    public const string TokenVariable = "TARGET_SESSION_TOKEN";

    private readonly Option<string?> _region = new("--target-region") { Description = regionHelp, HelpName = "name" };
    private readonly Option<bool> _virtualHost = BuildVirtualHost();

    public static Option<bool> BuildVirtualHost() =>
        new("--target-virtual-host") { Description = "Use virtual-hosted-style URLs (BUCKET.HOST), as some target providers require." };

    public void AddTo(Command command)
    {
        command.Add(_region);
        command.Add(_virtualHost);
    }

    /// <returns>Null if the credential is not set.</returns>
    public S3ClientOptions? Read(ParseResult parsed, Uri url, string defaultRegion) =>
        Find(KeyVariable) is not { } accessKey || Find(SecretVariable) is not { } secretKey ? null : new S3ClientOptions
        {
            Endpoint = url,
            AccessKey = accessKey,
            SecretKey = secretKey,
            SessionToken = Find(TokenVariable),
            Region = parsed.GetValue(_region) ?? defaultRegion,
            IsPathStyle = !parsed.GetValue(_virtualHost),
            MaxAttempts = EndpointOptions.MaxAttempts,
        };

    private static string? Find(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value : null;
}
