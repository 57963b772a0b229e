using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Cli.Output;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Mc;

/// <summary>Prints results and errors in the forms that scripts expect of MinIO's client.</summary>
internal sealed class McReport : TransferReport
{
    private readonly TextWriter _output;
    private readonly TextWriter _errors;

    public McReport(TextWriter output, TextWriter errors)
        : base("mc", output, errors)
    {
        _output = output;
        _errors = errors;
    }

    public static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    public static string FormatSize(long bytes)
    {
        int power = (int)long.Log2(bytes) / 10;
        double value = Math.Round(bytes / Math.Pow(1024, power), 1, MidpointRounding.AwayFromZero);
        return power == 0 ? $"{bytes} B"
            : value < 10 ? $"{value:F1} {" KMGTPE"[power]}iB"
            : $"{Math.Round(value)} {" KMGTPE"[power]}iB";
    }

    public void Print(string line, JsonObject fields) => Print([line], fields);

    public void Print(IEnumerable<string> lines, JsonObject fields) =>
        _output.WriteLine(IsJson ? FormatJson(fields) : string.Join('\n', lines.Select(SafeText.Of)));

    /// <summary>Prints a JSON document, whose backslashes must stay as they are.</summary>
    public void PrintDocument(JsonNode document, JsonObject fields) =>
        _output.WriteLine(IsJson ? FormatJson(fields) : Serialize(document));

    protected override string Format(string action, string path, long? size, string? target) => (target, IsJson) switch
    {
        (null, true) => FormatJson(new() { ["key"] = path, ["dryRun"] = IsDryRun }),
        (null, false) => SafeText.Of($"{(IsDryRun ? "DRYRUN: Removing" : "Removed")} `{path.TrimEnd('/')}`."),
        (_, true) => FormatJson(new() { ["source"] = path, ["target"] = target, ["size"] = size }),
        (_, false) => SafeText.Of($"`{path}` -> `{target}`"),
    };

    protected override void WriteFailure(string path, string reason)
    {
        string message = path.Length == 0 ? reason : $"`{path}`: {reason}";
        if (IsJson)
        {
            JsonObject error = new() { ["message"] = message, ["cause"] = new JsonObject { ["message"] = reason } };
            _output.WriteLine(FormatJson(new() { ["error"] = error }, "error"));
            return;
        }

        _errors.WriteLine($"mc: <ERROR> {SafeText.Of(message)}");
    }

    private static string FormatJson(JsonObject fields, string status = "success")
    {
        fields.Insert(0, "status", status);
        return Serialize(fields);
    }

    private static string Serialize(JsonNode node) =>
        node.ToJsonString(new JsonSerializerOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}
