namespace Cairn.Telemetry.Metrics;

/// <summary>How a request ended, as far as it decides who has to do something.</summary>
public enum RequestOutcome
{
    /// <summary>2xx.</summary>
    Ok = 0,

    /// <summary>3xx: nothing new for the client, or another place to ask.</summary>
    Unchanged,

    /// <summary>401 and 403.</summary>
    Denied,

    /// <summary>404.</summary>
    Missing,

    /// <summary>409 and 412: something else came first, or a condition does not hold.</summary>
    Conflict,

    /// <summary>The client went away.</summary>
    Aborted,

    /// <summary>All other 4xx.</summary>
    Invalid,

    /// <summary>501: Cairn has no such operation or option.</summary>
    Unsupported,

    /// <summary>503: too few drives, no room, or too much to do.</summary>
    Unavailable,

    /// <summary>All other 5xx.</summary>
    Failed,
}
