using Cairn.Cli.Transfers;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary>One run of an mc command: its arguments, its clients and its output.</summary>
internal sealed class McSession(McArguments arguments, McCommand command, McReport report, CancellationToken token)
    : IDisposable
{
    private readonly Dictionary<string, S3Client> _clients = [];
    private AdminClient? _admin;

    public McArguments Arguments => arguments;

    /// <summary>The last word of the command, as the user has spelled it.</summary>
    public string Verb => arguments.Words[command.Words.Length - 1];

    public string[] Operands { get; } = [.. arguments.Words.Skip(command.Words.Length)];

    public AliasStore Aliases { get; } = new(arguments.Find("config-dir"), Environment.GetEnvironmentVariable);

    public McReport Report => report;

    public CancellationToken Token => token;

    /// <summary>Returns an operand, or the next line of standard input if the command line ends before it.</summary>
    public string ReadOperand(int index)
    {
        if (index >= Operands.Length && !Console.IsInputRedirected)
        {
            throw new UsageException("Pass the access key and the secret key as arguments, or through a pipe.");
        }

        return Operands.ElementAtOrDefault(index) ?? Console.ReadLine() ?? "";
    }

    public bool IsRemote(string path) => Aliases.Find(path.Split('/')[0]) is not null;

    /// <summary>In NAME/BUCKET, a name that is neither an alias nor a folder is taken for a missing alias.</summary>
    public bool IsLocal(string path) => path.Length > 0 && !IsRemote(path)
        && (path.Split('/') is not [var first, _, ..] || Directory.Exists(first + "/"));

    /// <summary>Returns the server of the alias with which a path starts.</summary>
    public S3ClientOptions GetServer(string path) => GetServer(Aliases.Get(path.Split('/')[0]));

    public S3ClientOptions GetServer(ServerAlias alias) => new()
    {
        Endpoint = alias.Endpoint,
        AccessKey = alias.AccessKey,
        SecretKey = alias.SecretKey,
        SessionToken = alias.SessionToken,
        IsAnonymous = alias.AccessKey.Length == 0 || alias.SecretKey.Length == 0,
        IsPathStyle = alias.PathStyle != "off",
        BypassesProxy = alias.Endpoint.IsLoopback,
        AcceptsAnyCertificate = arguments.Has("insecure"),
        TrustedAuthorities = alias.Endpoint.Scheme == Uri.UriSchemeHttps ? Aliases.ReadAuthorities() : null,
        MaxAttempts = EndpointOptions.MaxAttempts,
        MaxConnections = new TransferOptions().MaxConnections,
    };

    /// <summary>Parses ALIAS/BUCKET/KEY, and connects to the server of the alias.</summary>
    public async Task<McPath> OpenAsync(string path)
    {
        string[] parts = [.. path.Split('/', 3), "", ""];
        if (!_clients.TryGetValue(parts[0], out S3Client? client))
        {
            client = new S3Client(await ServerProbe.RunAsync(GetServer(path), token));
            _clients.Add(parts[0], client);
        }

        McPath parsed = new(client, parts[0], parts[1], parts[2]) { Operand = path };
        return parsed is { Bucket: "", Key: "" } ? parsed : parsed.RequireBucket();
    }

    /// <summary>Connects to the admin API of the alias in the first operand.</summary>
    public async Task<AdminClient> OpenAdminAsync() => _admin ??= new AdminClient(
        await ServerProbe.RunAsync(GetServer(Operands[0]) with { IsPathStyle = true }, token));

    /// <summary>Does the work for each operand. After a failure, it continues with the next one.</summary>
    /// <param name="work">The work for a path that starts with an alias.</param>
    /// <param name="localWork">The work for a path in an existing local folder, if the command accepts one.</param>
    public async Task ForEachAsync(Func<McPath, Task> work, Func<string, Task>? localWork = null)
    {
        foreach (string operand in Operands)
        {
            try
            {
                if (localWork is not null && IsLocal(operand))
                {
                    await localWork(operand);
                    continue;
                }

                await work(await OpenAsync(operand));
            }
            catch (Exception failure) when (failure is UsageException or S3Exception or FileNotFoundException)
            {
                // A URL may hold a password.
                report.Fail(IsRemote(operand) ? operand : "", failure.Message);
            }
        }
    }

    public void Dispose()
    {
        _admin?.Dispose();
        foreach (S3Client client in _clients.Values)
        {
            client.Dispose();
        }
    }
}
