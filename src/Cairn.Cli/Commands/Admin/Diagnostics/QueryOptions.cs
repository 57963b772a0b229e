using System.CommandLine;
using System.Globalization;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary>Options of a command that become parameters of its query. The server checks their values.</summary>
internal sealed class QueryOptions(Command command)
{
    private readonly List<(string Name, Func<ParseResult, string?> Read)> _parameters = [];

    public QueryOptions Text(string flag, string valueName, string description, string? parameter = null)
    {
        Option<string?> option = new(flag) { HelpName = valueName, Description = description };
        return Add(option, parameter, parsed => parsed.GetValue(option));
    }

    public QueryOptions Flag(string flag, string description)
    {
        Option<bool> option = new(flag) { Description = description };
        return Add(option, null, parsed => parsed.GetValue(option) ? "true" : null);
    }

    /// <summary>What trace, log and audit share.</summary>
    public QueryOptions Search() =>
        Text("--node", "name", "Only this node, named as in 'cairn admin status'.")
            .Text("--text", "words", "Only entries that contain all of these words, ignoring case.");

    /// <summary>What trace and audit share.</summary>
    public QueryOptions Requests() => Search()
        .Text("--api", "s3|admin", "Only requests to this API.")
        .Text("--bucket", "name", "Only requests for this bucket.")
        .Text("--prefix", "text", "Only requests for keys with this prefix.")
        .Text("--user", "name", "Only requests from this user or access key.")
        .Text("--operation", "name", "Only this operation, such as PutObject.")
        .Flag("--errors", "Only requests with a status of 400 or above.")
        .Flag("--changes", "Only operations that modify data or settings.")
        .Text("--slower-than", "ms", "Only requests that took at least this many milliseconds.", "slowerThanMs");

    public QueryOptions Period() =>
        Time("--since", "Only entries since this time: 2026-03-14T09:30:00Z, or an age such as 90s, 15m, 2h, 7d.")
            .Time("--until", "Only entries before this time.");

    public (string Name, string Value)[] Read(ParseResult parsed) =>
    [
        .. from parameter in _parameters
           let value = parameter.Read(parsed)
           where value is not null
           select (parameter.Name, value),
    ];

    /// <summary>Turns an age into a time, and leaves any other text as it is.</summary>
    internal static string? ResolveAge(string? text, DateTimeOffset now) =>
        text is [.. string digits, ('s' or 'm' or 'h' or 'd') and char unit]
        && ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out ushort count)
            ? now.UtcDateTime.AddSeconds(-count * unit switch { 's' => 1.0, 'm' => 60, 'h' => 3600, _ => 86400 })
                .ToString("O", CultureInfo.InvariantCulture)
            : text;

    private QueryOptions Time(string flag, string description)
    {
        Option<string?> option = new(flag) { HelpName = "time", Description = description };
        return Add(option, null, parsed => ResolveAge(parsed.GetValue(option), TimeProvider.System.GetUtcNow()));
    }

    private QueryOptions Add(Option option, string? parameter, Func<ParseResult, string?> read)
    {
        command.Add(option);
        _parameters.Add((parameter ?? option.Name.TrimStart('-'), read));
        return this;
    }
}
