using Cairn.Client.Admin;
using Cairn.Telemetry;

namespace Cairn.Http.Tracing;

/// <summary>Selects requests of the trace and of the audit log. A request must meet every condition that is set.</summary>
public sealed record RequestFilter
{
    public static readonly string[] Parameters =
        ["node", "text", "api", "bucket", "prefix", "user", "operation", "errors", "changes", "slowerThanMs"];

    /// <summary>Operations whose names begin so change nothing.</summary>
    private static readonly string[] ReadingVerbs = ["Get", "Head", "List", "Try", "Plan", "Explain", "Unknown"];

    public string? Text { get; init; }

    public string? Api { get; init; }

    public string? Bucket { get; init; }

    public string? Prefix { get; init; }

    /// <summary>A user or an access key.</summary>
    public string? User { get; init; }

    public string? Operation { get; init; }

    public bool OnlyErrors { get; init; }

    public bool OnlyChanges { get; init; }

    public double SlowerThanMs { get; init; }

    /// <param name="request">A finished request.</param>
    /// <param name="moreKeys">The keys of a request that deleted several objects.</param>
    /// <param name="parameters">What an admin request asked for; the text is searched there too.</param>
    public bool Matches(RequestReport request, IReadOnlyList<string> moreKeys, string parameters) =>
        (Api is null || request.Api == Api)
        && (Bucket is null || request.Bucket == Bucket)
        && (Prefix is null || moreKeys.Append(request.Key).Any(key => key?.StartsWith(Prefix, StringComparison.Ordinal) == true))
        && (User is null || request.User == User || request.AccessKey == User)
        && (Operation is null || request.Operation.Equals(Operation, StringComparison.OrdinalIgnoreCase))
        && (!OnlyErrors || request.Status >= 400)
        && (!OnlyChanges || !ReadingVerbs.Any(verb => request.Operation.StartsWith(verb, StringComparison.Ordinal)))
        && request.DurationMs >= SlowerThanMs
        && (Text is null || Text == request.Id || Text == request.AccessKey || LiveText.HasWords(
            $"{request.Node} {request.Operation} {request.Status} {request.Error} {request.User} {request.Client} {parameters} "
                + string.Join(' ', moreKeys.Append(request.Key).Select(key => $"{request.Bucket}/{key}")),
            Text));
}
