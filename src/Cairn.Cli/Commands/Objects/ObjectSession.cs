using System.CommandLine;
using System.Text.Json.Nodes;
using Cairn.Cli.Credentials;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Cli.Transfers.Local;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary>One run of an object command: its options, its clients and its output.</summary>
internal sealed class ObjectSession(
    ParseResult parsed,
    ConnectionOptions connection,
    TargetOptions? second,
    TransferReport report,
    TextWriter output,
    CancellationToken token)
    : IDisposable
{
    private S3Client? _client;
    private (S3ClientOptions Options, S3Client Client)? _far;

    /// <summary>The server that a failure must have come from, although the command uses two.</summary>
    private S3ClientOptions? _probed;

    public ParseResult Parsed => parsed;

    public TransferReport Report => report;

    public CancellationToken Token => token;

    public TransferOptions Options { get; set; } = new();

    /// <summary>Whether the user accepts patterns that cannot match.</summary>
    public bool AllowsUnmatchedPatterns { get; init; }

    /// <summary>The exit code for the case that nothing fails.</summary>
    public int ExitCode { get; set; }

    /// <summary>The server of s3:// URLs.</summary>
    public S3ClientOptions Home => field ??= ReadHome();

    public S3Client Client => _client ??= ConnectHome();

    /// <summary>Looks for the server again, which finds a local node that has started in the meantime.</summary>
    public S3ClientOptions ReadHome() => connection.Read(parsed, Environment.GetEnvironmentVariable);

    public void Print(string line, Func<JsonObject> toJson) => Print([line], toJson);

    public void Print(string[] lines, Func<JsonObject> toJson) =>
        output.WriteLine(report.IsJson ? toJson().ToJsonString() : string.Join('\n', lines.Select(SafeText.Of)));

    public S3Location Locate(Operand folder) =>
        new(folder.Server is null ? Client : ConnectSecond(folder.Server), folder.Bucket!, folder.Prefix)
        {
            PageSize = Options.PageSize,
        };

    public ITree OpenTree(Operand folder, bool isTarget = false) => folder.IsLocal
        ? new FolderTree(folder.Path, Options, report) { IsTarget = isTarget }
        : new BucketTree(Locate(folder), folder.Server?.ToString() ?? Operand.Scheme, Options, report);

    /// <summary>Lists one key on each of two servers, so that a wrong name or key is reported together with its server.</summary>
    public async Task ProbeAsync(Operand source, Operand target)
    {
        foreach (Operand side in source.IsLocal || target.IsLocal || source.Server == target.Server ? [] : (Operand[])[source, target])
        {
            S3Location location = Locate(side);
            _probed = side.Server is null ? Home : _far!.Value.Options;
            await location.Client.ListObjectsAsync(location.Bucket, new S3ListQuery { Prefix = location.Prefix, MaxKeys = 1 }, token);
            _probed = null;
        }
    }

    /// <summary>Does the work for one argument. If it fails, the command reports that and continues with the next argument.</summary>
    public async Task TryAsync(Operand subject, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure) when (!token.IsCancellationRequested && report.CanContinueAfter(failure))
        {
            report.Fail(subject.ToString(), Describe(failure));
        }
    }

    public async Task RunWithProgressAsync(Func<Task> work)
    {
        var running = Task.Run(work);
        await report.ShowProgressAsync(running, isTerminal: !Console.IsErrorRedirected);
        await running;
    }

    /// <summary>Describes a failure, with its server and a remedy where they are known.</summary>
    public string Describe(Exception failure)
    {
        if (failure is not (S3Exception or HttpRequestException))
        {
            return TransferReport.Describe(failure);
        }

        string remedy = (failure as S3Exception)?.Code switch
        {
            "NoSuchBucket" => "; check the name with cairn ls, or create the bucket with cairn mb",
            "BucketNotEmpty" => "; --force deletes the current objects, and a lifecycle rule can expire older versions",
            "AuthorizationHeaderMalformed" or "PermanentRedirect" => "; check the region and the endpoint",
            "Forbidden" or "InvalidAccessKeyId" => "; check the credentials and their permissions",
            _ => "",
        };
        S3ClientOptions? server = _probed ?? (_far is null ? Home : _client is null ? _far.Value.Options : null);
        return (server is null ? failure.Message : $"{server.Endpoint}: {EndpointFailure.Describe(server, failure)}").TrimEnd('.') + remedy;
    }

    public void Dispose()
    {
        _client?.Dispose();
        _far?.Client.Dispose();
    }

    private S3Client Connect(S3ClientOptions server) => new(server with { MaxConnections = Options.MaxConnections });

    private S3Client ConnectHome()
    {
        if (Home.AccessKey.Length == 0 && !Home.IsAnonymous)
        {
            throw new UsageException(CredentialReader.DescribeMissing(Home.Endpoint, "use --profile"));
        }

        return Connect(Home);
    }

    private S3Client ConnectSecond(Uri server)
    {
        if (_far is null)
        {
            S3ClientOptions options = second?.Read(parsed, server, Home.Region) ?? throw new UsageException(
                $"set {TargetOptions.KeyVariable} and {TargetOptions.SecretVariable} to credentials for {server}");
            options = options with
            {
                AcceptsAnyCertificate = Home.AcceptsAnyCertificate,
                StallTimeout = Home.StallTimeout,
                TrustedAuthorities =
                    connection.ReadSecondAuthorities(parsed, server, Environment.GetEnvironmentVariable),
            };
            _far = (options, Connect(options));
        }

        return _far.Value.Options.Endpoint == server
            ? _far.Value.Client
            : throw new UsageException("only one server can be named by an HTTP URL; name the other with --endpoint and s3://");
    }
}
