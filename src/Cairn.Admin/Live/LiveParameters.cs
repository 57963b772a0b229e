using System.Globalization;
using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Tracing;
using Cairn.Telemetry;

namespace Cairn.Admin.Live;

/// <summary>Reads the parameters of a query. A bad one throws InvalidArgument with its name and the accepted values.</summary>
internal static class LiveParameters
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd"];

    public static string? GetText(this AdminCall call, string name) =>
        call.Query(name) is { Length: > LiveLimits.MaxText }
            ? throw Refuse(name, $"at most {LiveLimits.MaxText} characters")
            : call.Query(name);

    public static string? GetChoice(this AdminCall call, string name, params IReadOnlyList<string> choices) =>
        call.Query(name) is { } text && !choices.Contains(text) ? throw Refuse(name, string.Join(", ", choices)) : call.Query(name);

    public static bool GetFlag(this AdminCall call, string name) => call.GetChoice(name, "true", "false") == "true";

    /// <summary>The one node that the request is limited to; null for all.</summary>
    public static string? GetNode(this AdminCall call) => call.GetChoice("node", call.Services.Questions.Nodes);

    public static int? GetNumber(this AdminCall call, string name, int least, int most) =>
        call.Query(name) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most ? number
        : throw Refuse(name, $"{least} to {most}");

    public static DateTimeOffset? GetTime(this AdminCall call, string name) =>
        call.Query(name) is not { } text ? null
        : DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time
        : throw Refuse(name, "a time such as 2026-03-14T09:30:00Z, or a date");

    public static S3Exception Refuse(string name, string accepted) =>
        new(S3Error.InvalidArgument.Because($"The parameter {name} is not valid. Accepted: {accepted}."));

    public static RequestFilter GetFilter(this AdminCall call) => new()
    {
        Text = call.GetText("text"),
        Api = call.GetChoice("api", "s3", "admin"),
        Bucket = call.GetText("bucket"),
        Prefix = call.GetText("prefix"),
        User = call.GetText("user"),
        Operation = call.GetText("operation"),
        OnlyErrors = call.GetFlag("errors"),
        OnlyChanges = call.GetFlag("changes"),
        SlowerThanMs = call.GetNumber("slowerThanMs", 0, int.MaxValue) ?? 0,
    };
}
