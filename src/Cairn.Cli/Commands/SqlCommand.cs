using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Credentials;
using Cairn.Cli.Output;
using Cairn.Cli.Sql;
using Cairn.Client.S3;
using Cairn.Client.Sql;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn sql</c>: runs statements on the tables, and loads files into them.</summary>
internal sealed class SqlCommand
{
    public const string KeyVariable = "TABLES_API_KEY";

    private const string EndpointVariable = "TABLES_ENDPOINT";
    private const string DefaultEndpoint = "http://127.0.0.1:8081";

    private readonly Option<string?> _endpoint = new("--endpoint")
    {
        Description = $"The URL of the tables REST API; also read from {EndpointVariable} (default: {DefaultEndpoint}).",
        HelpName = "url",
        Recursive = true,
    };

    private readonly Option<bool> _insecure = new("--insecure") { Description = "Accept any TLS certificate.", Recursive = true };

    private readonly Option<string> _region = new("--region")
    {
        Description = "The region used to sign requests.",
        HelpName = "name",
        DefaultValueFactory = _ => "us-east-1",
        Recursive = true,
    };

    public static Command Build()
    {
        SqlCommand sql = new();
        Argument<string?> statement = new("STATEMENT")
        {
            Description = "The SQL to run. If omitted, statements are read from the terminal or from standard input.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string> format = new("--format") { Description = "The output format.", DefaultValueFactory = _ => "table" };
        format.AcceptOnlyFromAmong("table", "csv", "json", "jsonl", "parquet");
        CommandWithExamples command = new(
            "sql",
            "Runs SQL on the tables: one statement, a script, or an interactive session with history and completion.",
            [
                new("Start an interactive session", "cairn sql"),
                new("Save a result", "cairn sql 'SELECT * FROM weather' --format parquet > weather.parquet"),
            ])
        {
            Notes = $"The command uses the API key in {KeyVariable}. Without one, it signs in as a user of the store, with "
                + "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, with CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD, or with the generated "
                + "credentials of a node on this machine. "
                + "The table format shows only the first rows; the other formats show all rows.",
        };
        command.Add(statement);
        command.Add(format);
        command.Add(sql._endpoint);
        command.Add(sql._insecure);
        command.Add(sql._region);
        command.Add(sql.BuildImport());
        command.Add(new SourceCommand(sql.RunAsync).Build());
        command.SetAction((parsed, _) => sql.RunAsync(parsed, client =>
            new SqlSession(client, parsed.GetRequiredValue(format)).RunAsync(parsed.GetValue(statement))));
        return command;
    }

    private static S3ClientOptions AddCredentials(S3ClientOptions options)
    {
        S3ClientOptions found = new CredentialReader(Environment.GetEnvironmentVariable)
            .Read(options, allowsLocal: true, hasEndpoint: true);
        return found is { AccessKey: "" } or { SecretKey: "" } ? options : found;
    }

    private static async Task<int> ImportAsync(TablesClient client, string table, string[] files, string query)
    {
        foreach (string path in files)
        {
            await using FileStream file = File.OpenRead(path);
            Task<JsonElement> load = client.LoadAsync(table, query, file);
            Task ended = Task.WhenAny(load);
            using (ProgressLine progress = new(Console.Error, Console.IsErrorRedirected))
            {
                for (int seconds = 1; !await ended.EndsWithinAsync(TimeSpan.FromSeconds(1), TimeProvider.System); seconds++)
                {
                    progress.Show(file.CanSeek && file.Position < file.Length
                        ? $"Sent {ByteSize.Format(file.Position)} of {ByteSize.Format(file.Length)}"
                        : $"Loading, {seconds} s");
                }
            }

            try
            {
                JsonElement answer = await load;
                Console.WriteLine(SafeText.Of($"{path}: {answer.GetProperty("message")}"));
                answer.GetProperty("warnings").EnumerateArray().ToList().ForEach(note => Console.WriteLine($"  {SafeText.Of($"{note}")}"));
            }
            catch (TablesException refusal)
            {
                // The server names its options as the API has them.
                string message = ImportFlags.All.Aggregate(refusal.Message, (text, option) => text.Replace(
                    $"the option {ImportFlags.ToParameter(option.Name)}", $"--{option.Name}", StringComparison.OrdinalIgnoreCase));
                throw new TablesException($"{path}: {message}{(path == files[^1] ? "" : " The remaining files were skipped.")}");
            }
        }

        return ExitCodes.Success;
    }

    private CommandWithExamples BuildImport()
    {
        Argument<string[]> files =
            new("FILE") { Description = "Each file loads completely or not at all.", Arity = ArgumentArity.OneOrMore };
        Option<string> table =
            new("--table") { Description = "The table to load; created if missing.", HelpName = "name", Required = true };
        Option<string?>[] options =
            [.. ImportFlags.All.Select(
                option => new Option<string?>($"--{option.Name}") { Description = option.Help, HelpName = option.Value })];
        CommandWithExamples command = new(
            "import",
            "Loads CSV, TSV, JSON, JSON lines, Excel and Parquet files into a table.",
            [new("Load two files", "cairn sql import 2023.csv 2024.xlsx --table sales --timestamp-column sold")])
        {
            Notes = "The format, separator, encoding, header and types are detected automatically. If a file is ambiguous, it is "
                + "rejected, and the error names the line and the option to set.",
        };
        command.Add(files);
        command.Add(table);
        Array.ForEach(options, command.Add);
        command.SetAction((parsed, _) => RunAsync(parsed, client => ImportAsync(
            client,
            parsed.GetRequiredValue(table),
            parsed.GetRequiredValue(files),
            string.Join('&', options.Where(option => parsed.GetValue(option) is not null)
                .Select(option => $"{ImportFlags.ToParameter(option.Name[2..])}={Uri.EscapeDataString(parsed.GetValue(option)!)}")))));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Func<TablesClient, Task<int>> run)
    {
        string address = parsed.GetValue(_endpoint) ?? Environment.GetEnvironmentVariable(EndpointVariable) ?? DefaultEndpoint;
        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? endpoint) || endpoint is not { Scheme: "http" or "https", UserInfo: "" })
        {
            await Console.Error.WriteLineAsync($"cairn sql: --endpoint: expected a URL such as {DefaultEndpoint}");
            return ExitCodes.Usage;
        }

        string? key = Environment.GetEnvironmentVariable(KeyVariable);
        S3ClientOptions options = new()
        {
            Endpoint = endpoint,
            AccessKey = "",
            SecretKey = "",
            Region = parsed.GetRequiredValue(_region),
            AcceptsAnyCertificate = parsed.GetValue(_insecure),
        };
        bool hasKey = !string.IsNullOrWhiteSpace(key);
        options = hasKey ? options : AddCredentials(options);
        using TablesClient client = new(options, key);
        try
        {
            return await run(client);
        }
        catch (TablesException refusal) when (refusal.NeedsKey && !hasKey && options.AccessKey.Length == 0)
        {
            await Console.Error.WriteLineAsync($"cairn sql: {CredentialReader.DescribeMissing(endpoint, KeyVariable)}");
            return ExitCodes.Failure;
        }
        catch (TablesException refusal)
        {
            // The server's own advice on the variable is more precise.
            bool needsHint = refusal.NeedsKey && !refusal.Message.Contains(KeyVariable, StringComparison.Ordinal);
            string hint = needsHint ? $" Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or {KeyVariable}." : "";
            await Console.Error.WriteLineAsync($"cairn sql: {refusal.Describe()}{hint}");
            return ExitCodes.Failure;
        }
        catch (UsageException problem)
        {
            await Console.Error.WriteLineAsync($"cairn sql: {problem.Message}");
            return ExitCodes.Usage;
        }
        catch (HttpRequestException failure)
        {
            await Console.Error.WriteLineAsync(
                $"cairn sql: {endpoint} is not responding: {failure.GetBaseException().Message.TrimEnd('.')}. Check --endpoint, "
                + "and that the node serves tables. 'cairn server' lists them when it starts, and 'cairn dev' serves none.");
            return ExitCodes.Unavailable;
        }
    }
}
