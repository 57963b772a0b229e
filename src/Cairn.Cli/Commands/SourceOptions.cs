using System.CommandLine;
using System.Text.Json.Nodes;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Client.Sql;

namespace Cairn.Cli.Commands;

/// <summary>The options of <c>cairn sql source add</c>, and the request that they describe.</summary>
/// <remarks>Failure: an error names the option but not its value, which may be a secret given by mistake.</remarks>
internal sealed class SourceOptions
{
    private const char ByteOrderMark = '\uFEFF';
    private const char UndecodableByte = '\uFFFD';

    private readonly Option<string?>[] _required =
    [
        NamedCommand.Text("--brokers", "host:port", "The brokers as the nodes reach them, separated by commas."),
        NamedCommand.Text("--topic", "name", "The topic, which must exist."),
        NamedCommand.Text("--table", "name", "The table that gets the rows; created if missing."),
    ];

    private readonly Option<string?> _start = NamedCommand.Text(
        "--start",
        "position",
        "Where to begin: earliest (the default), latest, or a time such as 2026-01-31T08:00:00Z.");

    private readonly Option<string?>[] _mapping =
    [
        NamedCommand.Text(
            "--format",
            "json|connect|debezium",
            "json is the default. connect unwraps Kafka Connect's schema and payload. debezium applies change events."),
        NamedCommand.Text("--time", "field[:s|ms|us|ns]", "The field with the row's time. A number needs its unit."),
        NamedCommand.Text("--delete", "tombstone|field=value", "What deletes a row. A tombstone's row is found by Kafka's key."),
    ];

    private readonly Option<string[]> _key = new("--key")
    {
        Description = "The field that identifies the row, or kafka_key for Kafka's key. Repeat it for several fields.",
        HelpName = "field",
    };

    private readonly Option<bool> _metadata =
        new("--metadata") { Description = "Store the columns kafka_key, kafka_partition and kafka_offset." };

    private readonly Option<bool> _dryRun =
        new("--dry-run") { Description = "Show the first rows as they would be stored, and change nothing." };

    private readonly Option<string?> _username = NamedCommand.Text("--sasl-username", "name", "The SASL user.");

    private readonly Option<string?> _password = NamedCommand.Text(
        "--sasl-password-file", "file", "A file whose first line is the password; - reads it from standard input.");

    private readonly Option<string?> _mechanism =
        new("--sasl-mechanism") { Description = "The default is plain; sha256 and sha512 select SCRAM." };

    private readonly Option<bool> _tls =
        new("--tls") { Description = "Connect to the brokers with TLS. Each of the next four options implies this." };

    private readonly Option<bool> _skipVerify =
        new("--tls-skip-verify") { Description = "Accept any certificate from the brokers." };

    private readonly Option<string?>[] _pemFiles =
    [
        NamedCommand.Text("--cert-authority", "file", "The CA certificates that verify the brokers, in PEM format."),
        NamedCommand.Text("--client-tls-cert", "file", "A client certificate, in PEM format."),
        NamedCommand.Text("--client-tls-key", "file", "The client certificate's unencrypted key, in PEM format."),
    ];

    /// <summary>Adds the options to the command.</summary>
    public SourceOptions(Command command)
    {
        Array.ForEach(_required, option => option.Required = true);
        _mechanism.AcceptOnlyFromAmong("plain", "sha256", "sha512");
        Option[] all =
        [
            .. _required, _start, _mapping[0], _key, .. _mapping[1..], _metadata, _dryRun, _username, _password, _mechanism, _tls,
            _skipVerify, .. _pemFiles,
        ];
        Array.ForEach(all, command.Add);
    }

    /// <summary>Whether a command line has an option whose value is the field of a message.</summary>
    public static bool NamesFields(string[] arguments) =>
        arguments.Contains("source") && arguments.Any(argument => argument.Split('=', ':')[0] is "--key" or "--time" or "--delete");

    /// <summary>Whether an option is given that a server without mappings would ignore.</summary>
    public bool NeedsMappings(ParseResult parsed) =>
        _mapping.Concat<Option>([_key, _metadata, _dryRun]).Any(option => parsed.GetResult(option) is { Implicit: false });

    /// <exception cref="UsageException">An option is missing, or a file cannot be used.</exception>
    public async Task<JsonObject> ReadAsync(ParseResult parsed)
    {
        JsonObject body = [];
        foreach (Option<string?> option in _required.Concat([_start, .. _mapping, _username, _mechanism]).Where(IsSet))
        {
            body[GetField(option)] = parsed.GetValue(option);
        }

        foreach (Option<bool> option in new[] { _metadata, _dryRun }.Where(parsed.GetValue))
        {
            body[GetField(option)] = true;
        }

        if (parsed.GetValue(_key) is [_, ..] fields)
        {
            body["key"] = new JsonArray([.. fields.Select(field => JsonValue.Create(field))]);
        }

        if (IsSet(_username) || IsSet(_password) || IsSet(_mechanism))
        {
            if (!IsSet(_username) || !IsSet(_password))
            {
                throw new UsageException($"SASL needs both {_username.Name} and {_password.Name}");
            }

            body["sasl"] = true;
            body["sasl_password"] = await ReadFileAsync(parsed, _password, ReadPasswordAsync);
        }

        foreach (Option<string?> option in _pemFiles.Where(IsSet))
        {
            body[GetField(option)] = await ReadFileAsync(parsed, option, ReadPemAsync);
        }

        if (parsed.GetValue(_tls) || parsed.GetValue(_skipVerify) || _pemFiles.Any(IsSet))
        {
            body["tls"] = true;
            body["tls_skip_verify"] = parsed.GetValue(_skipVerify);
        }

        return body;

        bool IsSet(Option<string?> option) => parsed.GetValue(option) is not null;
    }

    private static string GetField(Option option) => ImportFlags.ToParameter(option.Name[2..]);

    private static async Task<string> ReadFileAsync(
        ParseResult parsed, Option<string?> option, Func<string, Task<string>> read)
    {
        try
        {
            return await read(parsed.GetValue(option)!);
        }
        catch (InvalidDataException failure)
        {
            throw new UsageException($"{option.Name}: {failure.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"{option.Name}: the file cannot be read; check its path and permissions");
        }
    }

    private static async Task<string> ReadPasswordAsync(string path)
    {
        string password = (await SecretInput.ReadAsync(path, CancellationToken.None))!.TrimStart(ByteOrderMark);
        if (password.Length == 0 || password.AsSpan().ContainsAny('\0', UndecodableByte))
        {
            throw new InvalidDataException("the first line must be the password, in UTF-8");
        }

        return password;
    }

    private static async Task<string> ReadPemAsync(string path)
    {
        string text = await File.ReadAllTextAsync(path);
        if (!text.Contains("-----BEGIN ", StringComparison.Ordinal))
        {
            throw new InvalidDataException("the file is not in PEM format; convert a DER, JKS or PKCS #12 file first");
        }

        // A chain that was concatenated from several files can have a byte order mark before each certificate.
        return text.Replace($"{ByteOrderMark}", "", StringComparison.Ordinal).ReplaceLineEndings("\n").Trim() + "\n";
    }
}
