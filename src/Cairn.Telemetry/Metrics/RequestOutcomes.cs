using Microsoft.AspNetCore.Http;

namespace Cairn.Telemetry.Metrics;

/// <summary>Sorts HTTP statuses into outcomes, and names these for labels.</summary>
public static class RequestOutcomes
{
    private static readonly (string Class, string Name)[] Labels =
    [
        ("2xx", "ok"), ("3xx", "unchanged"), ("4xx", "denied"), ("4xx", "missing"), ("4xx", "conflict"), ("4xx", "aborted"),
        ("4xx", "invalid"), ("5xx", "unsupported"), ("5xx", "unavailable"), ("5xx", "failed"),
    ];

    public static int Count => Labels.Length;

    public static RequestOutcome Of(int status) => status switch
    {
        < StatusCodes.Status300MultipleChoices => RequestOutcome.Ok,
        < StatusCodes.Status400BadRequest => RequestOutcome.Unchanged,
        StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden => RequestOutcome.Denied,
        StatusCodes.Status404NotFound => RequestOutcome.Missing,
        StatusCodes.Status409Conflict or StatusCodes.Status412PreconditionFailed => RequestOutcome.Conflict,
        StatusCodes.Status499ClientClosedRequest => RequestOutcome.Aborted,
        < StatusCodes.Status500InternalServerError => RequestOutcome.Invalid,
        StatusCodes.Status501NotImplemented => RequestOutcome.Unsupported,
        StatusCodes.Status503ServiceUnavailable => RequestOutcome.Unavailable,
        _ => RequestOutcome.Failed,
    };

    /// <summary>The class of the status, such as 4xx.</summary>
    public static string ClassOf(RequestOutcome outcome) => Labels[(int)outcome].Class;

    public static string NameOf(RequestOutcome outcome) => Labels[(int)outcome].Name;
}
