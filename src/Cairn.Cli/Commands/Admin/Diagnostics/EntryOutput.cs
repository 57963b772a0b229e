using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary>Prints entries on standard output, a line each, and what is missing from them on standard error.</summary>
internal sealed class EntryOutput(Stream output, bool isJson)
{
    private string _missing = "";

    /// <summary>Gives a command its --json and its action.</summary>
    public static void Set(Command command, Func<ParseResult, AdminClient, EntryOutput, CancellationToken, Task<int>> action)
    {
        var json = new Option<bool>("--json") { Description = "Write one JSON object per entry, each on its own line." };
        command.Add(json);
        AdminAction.Set(command, $"admin {command.Name}", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            await using Stream stream = DataOutput.Open();
            return await action(parsed, client, new EntryOutput(stream, parsed.GetValue(json)), cancellationToken);
        });
    }

    public static void Note(string sentence) => Console.Error.WriteLine(SafeText.Of(sentence));

    public void Write(IEnumerable<RequestReport> requests) => Write(requests, DiagnosticJson.Default.RequestReport, EntryText.Of);

    public void Write(IEnumerable<LogLine> lines) => Write(lines, DiagnosticJson.Default.LogLine, EntryText.Of);

    /// <summary>Says which nodes are missing, whenever that changes.</summary>
    public void NoteMissing(IReadOnlyList<string> nodes)
    {
        string missing = string.Join(", ", nodes);
        if (missing != _missing)
        {
            Note(nodes.Count == 0 ? "All nodes are responding again." : $"Not included: {missing} (unreachable or on an older release).");
            _missing = missing;
        }
    }

    private void Write<T>(IEnumerable<T> entries, JsonTypeInfo<T> type, Func<T, string> text) => output.Write(Encoding.UTF8.GetBytes(
        string.Concat(entries.Select(entry => (isJson ? JsonSerializer.Serialize(entry, type) : text(entry)) + "\n"))));
}
