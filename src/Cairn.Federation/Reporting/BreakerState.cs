namespace Cairn.Federation.Reporting;

/// <summary>The circuit breaker towards a site.</summary>
public enum BreakerState
{
    /// <summary>Calls go through.</summary>
    Closed,

    /// <summary>There is a connection, and the last call failed: one call after each pause finds out more.</summary>
    HalfOpen,

    /// <summary>There is no connection: calls fail at once.</summary>
    Open,
}
