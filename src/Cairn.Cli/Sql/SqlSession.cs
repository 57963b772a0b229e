using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Cairn.Cli.Credentials;
using Cairn.Cli.Output;
using Cairn.Client.Sql;
using PrettyPrompt;
using PrettyPrompt.Consoles;

namespace Cairn.Cli.Sql;

/// <summary>Runs the statements of an argument, of standard input or of a terminal, and prints their results.</summary>
internal sealed class SqlSession(TablesClient client, string format)
{
    private const int TerminalRows = 100;
    private const int PageRows = 10_000;

    private const string Help = """
        End a statement with a semicolon. Ctrl+C cancels it.
        Tab accepts a suggestion, and the arrow keys browse the history.
          .tables        list the tables; DESCRIBE t; shows the columns of one
          .quit          exit (or press Ctrl+D)
        """;

    public static bool IsCommand(string text) => text.TrimStart().StartsWith('.') || text.Trim() is "exit" or "quit" or "help" or "\\q";

    public async Task<int> RunAsync(string? statement)
    {
        if (format == "parquet" && !Console.IsOutputRedirected)
        {
            await Console.Error.WriteLineAsync("cairn sql: cannot write Parquet to a terminal. Redirect the output with > FILE");
            return ExitCodes.Usage;
        }

        await (statement is not null || Console.IsInputRedirected || Console.IsOutputRedirected
            ? RunScriptAsync(statement ?? await Console.In.ReadToEndAsync(), CancellationToken.None)
            : ConverseAsync());
        return ExitCodes.Success;
    }

    /// <summary>Statements can hold secrets, so only their author may read them.</summary>
    private static string? PrepareHistory()
    {
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), path = Path.Combine(home, ".cairn_sql_history");
        try
        {
            if (home.Length == 0)
            {
                return null;
            }

            PrivateFile.Open(path, FileMode.OpenOrCreate).Dispose();
            return path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string[] NamesOf(JsonElement parent) =>
        [.. parent.GetProperty("columns").EnumerateArray().Select(column => column.GetProperty("name").ToString())];

    private async Task ConverseAsync()
    {
        SqlCompletion completion = new()
        {
            Tables = (await ListTablesAsync(CancellationToken.None)).ToDictionary(table => table.GetProperty("name").ToString(), NamesOf),
        };
        KeyPressPatterns tab = new(new KeyPressPattern(ConsoleKey.Tab));
        await using Prompt prompt = new(
            PrepareHistory(),
            completion,
            configuration: new PromptConfiguration(new KeyBindings(commitCompletion: tab), prompt: "sql> "));
        Console.WriteLine(Help);
        while (await prompt.ReadLineAsync() is var line
            && !(line.IsSuccess && line.Text.Trim() is ".quit" or ".exit" or "exit" or "quit" or "\\q"))
        {
            try
            {
                await RunScriptAsync(line.IsSuccess ? line.Text : "", line.IsSuccess ? line.CancellationToken : default);
            }
            catch (Exception failure) when (failure is TablesException or HttpRequestException or OperationCanceledException)
            {
                Console.WriteLine(
                    failure is OperationCanceledException ? "Stopped." : (failure as TablesException)?.Describe() ?? failure.Message);
            }
        }
    }

    private static async Task WarnAsync(IEnumerable<string> warnings)
    {
        foreach (string warning in warnings)
        {
            await Console.Error.WriteLineAsync($"Warning: {SafeText.Of(warning)}");
        }
    }

    private async Task RunScriptAsync(string text, CancellationToken cancellationToken)
    {
        if (text.Trim().TrimEnd(';') == ".tables")
        {
            TextTable table = new("TABLE", "ROWS", "SIZE");
            foreach (JsonElement each in await ListTablesAsync(cancellationToken))
            {
                JsonElement stats = each.GetProperty("stats");
                string size = ByteSize.Format(stats.GetProperty("size_bytes").GetInt64());
                table.Add(SafeText.Of($"{each.GetProperty("name")}"), $"{stats.GetProperty("record_count")}", size);
            }

            table.Write(Console.Out);
        }
        else if (IsCommand(text))
        {
            Console.WriteLine(Help);
        }
        else
        {
            (List<string> ended, string open) = SqlScript.Split(text);
            foreach (string sql in open.Length == 0 ? ended : [.. ended, open])
            {
                await (format == "table" ? ShowAsync(sql, cancellationToken) : ExportAsync(sql, cancellationToken));
            }
        }
    }

    private async Task<JsonElement.ArrayEnumerator> ListTablesAsync(CancellationToken cancellationToken) =>
        (await client.GetAsync("tables", cancellationToken)).GetProperty("tables").EnumerateArray();

    private async Task ShowAsync(string sql, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        JsonElement page = await client.QueryAsync(sql, Console.IsOutputRedirected ? PageRows : TerminalRows, cancellationToken);
        JsonElement[] rows = [.. JsonElement.Parse(page.GetProperty("result_json").ToString()).EnumerateArray()];
        int width = Console.IsOutputRedirected || Console.WindowWidth <= 0 ? int.MaxValue : Console.WindowWidth;
        int hidden = ResultTable.Write(Console.Out, NamesOf(page), rows, width);
        string count = page.GetProperty("has_more").GetBoolean()
            ? $"First {rows.Length} rows shown; use --format csv to get all rows"
            : Counts.Of(rows.Length, "row");
        string seconds = Stopwatch.GetElapsedTime(began).TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
        Console.Error.WriteLine($"{count}{(hidden > 0 ? $"; {hidden} more columns do not fit" : "")} ({seconds} s)");
        if (page.TryGetProperty("warnings", out JsonElement warnings))
        {
            await WarnAsync(warnings.EnumerateArray().Select(warning => warning.ToString()));
        }
    }

    private async Task ExportAsync(string sql, CancellationToken cancellationToken)
    {
        using HttpResponseMessage answer = await client.ExportAsync(sql, format == "json" ? "jsonl" : format, cancellationToken);
        if (answer.Headers.TryGetValues("Cairn-Warning", out IEnumerable<string>? warnings))
        {
            await WarnAsync(warnings.Select(Uri.UnescapeDataString));
        }

        await using Stream content = await answer.Content.ReadAsStreamAsync(cancellationToken), output = DataOutput.Open();
        if (format != "json")
        {
            await content.CopyToAsync(output, cancellationToken);
            return;
        }

        using StreamReader lines = new(content);
        await using StreamWriter array = new(output, bufferSize: 64 << 10);
        await array.WriteAsync('[');
        for (string before = "\n"; await lines.ReadLineAsync(cancellationToken) is { } line; before = ",\n")
        {
            await array.WriteAsync(before + line);
        }

        await array.WriteAsync("\n]\n");
    }
}
