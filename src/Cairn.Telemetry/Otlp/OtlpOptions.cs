namespace Cairn.Telemetry.Otlp;

/// <summary>Where a node sends its metrics, traces and log by OTLP.</summary>
/// <param name="Address">The collector's base address for HTTP; /v1/metrics and the like follow it.</param>
/// <param name="TracePercent">The share of requests that become spans, from 0 to 100.</param>
public sealed record OtlpOptions(Uri Address, int TracePercent);
