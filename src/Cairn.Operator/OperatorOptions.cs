namespace Cairn.Operator;

/// <summary>The settings of one operator process.</summary>
/// <param name="Kubeconfig">The path of a kubeconfig file, or null to use the service account of the pod.</param>
/// <param name="Namespaces">The namespaces to manage. An empty list means all of them.</param>
/// <param name="LeaseDuration">How long other processes wait for a silent leader.</param>
/// <param name="HealthUrl">Where to serve the liveness probe and the metrics, or null to open no port.</param>
public sealed record OperatorOptions(string? Kubeconfig, IReadOnlyList<string> Namespaces, TimeSpan LeaseDuration, string? HealthUrl);
