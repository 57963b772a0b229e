using System.Net;
using System.Security.Cryptography;
using Cairn.Http.Calls;
using Cairn.Http.Targets;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Testing;

/// <summary>The validated options of a server. The start and each reset create a node from them.</summary>
internal sealed record MemoryNodeModel(Credential Root, S3Options S3, string[] KmsKeys)
{
    public string[] Buckets { get; init; } = [];

    public InitFile? Init { get; init; }

    /// <summary>Null if the server runs on real time.</summary>
    public TimeProvider? TestClock { get; init; }

    public int MaxClockPauses { get; init; }

    public ILoggerFactory Logs { get; init; } = NullLoggerFactory.Instance;

    public bool HasConsole { get; init; }

    public bool RecordsRequests { get; init; }

    /// <exception cref="ArgumentException">The message lists all invalid options.</exception>
    public static MemoryNodeModel From(CairnServerOptions options)
    {
        string[] problems = [.. FindProblems(options)];
        if (problems.Length > 0)
        {
            throw new ArgumentException(string.Join('\n', problems));
        }

        // Generated keys have the lengths that AWS uses.
        Credential root = new(
            options.AccessKey ?? RandomNumberGenerator.GetHexString(20), options.SecretKey ?? RandomNumberGenerator.GetHexString(40));
        S3Options s3 = new()
        {
            Region = options.Region ?? ApiOptions.DefaultRegion,
            AcceptsAnyRegion = options.Region is null,
            AcceptsPlainCustomerKeys = true,
            AwsLabels = AwsLabels.All,
        };
        return new MemoryNodeModel(root, s3, options.KmsKeys.Count == 0 ? ["default"] : [.. options.KmsKeys.Distinct()])
        {
            Buckets = [.. options.Buckets],
            Init = options.InitFile is { } path ? new InitFile(Path.GetFullPath(path), new(options.InitVariables)) : null,
            TestClock = options.TimeProvider == TimeProvider.System ? null : options.TimeProvider,
            MaxClockPauses = options.MaxClockPauses,
            Logs = options.LoggerFactory ?? NullLoggerFactory.Instance,
            HasConsole = options.ConsolePort is not null,
            RecordsRequests = options.RecordRequests,
        };
    }

    private static IEnumerable<string> FindProblems(CairnServerOptions options)
    {
        foreach (string bucket in options.Buckets.Where(name => name is null || !BucketName.IsValid(name)))
        {
            yield return $"Buckets: '{bucket}' is invalid or reserved. Use 3 to 63 lowercase letters, digits, dots and hyphens.";
        }

        foreach (string key in options.KmsKeys.Where(name => !MasterKeyText.IsName(name)))
        {
            yield return $"KmsKeys: '{key}' is invalid. Use up to 128 letters, digits and the characters . _ - /";
        }

        if (options.AccessKey is { } user && (user.Length is 0 or > 128 || user.Any(c => c is <= ' ' or > '~' or '=' or ',' or '/')))
        {
            yield return "AccessKey: use 1 to 128 ASCII characters without '=', ',', '/' or spaces, or null to generate a key.";
        }

        if (options.SecretKey is { Length: 0 or > 128 })
        {
            yield return "SecretKey: use 1 to 128 characters, or null to generate a key.";
        }

        if (options.Region is { } region && !ApiOptions.IsRegion(region))
        {
            yield return $"Region: '{region}' is invalid. Use lowercase letters, digits and hyphens, as in eu-west-1.";
        }

        if (options.Port is < 0 or > IPEndPoint.MaxPort)
        {
            yield return "Port: use a number up to 65535, or 0 for a free port.";
        }

        if (options.ConsolePort is < 0 or > IPEndPoint.MaxPort || (options.Port > 0 && options.ConsolePort == options.Port))
        {
            yield return "ConsolePort: use a number up to 65535 that differs from Port, or 0 for a free port.";
        }

        if (options.MaxClockPauses < 0)
        {
            yield return "MaxClockPauses: use a positive number, or 0 for no pauses.";
        }

        if (options.InitFile is "")
        {
            yield return "InitFile: the path is empty. Use null if there is no file.";
        }

        if (options.TimeProvider is null || options.TimeProvider.GetUtcNow() < DateTimeOffset.UnixEpoch)
        {
            yield return "TimeProvider: use a clock that shows the year 1970 or later.";
        }
    }
}
