namespace Cairn.Cluster.Measurement;

/// <summary>The result of measuring one direction of a link.</summary>
/// <param name="RoundTripMs">The median time of a small call. It is null if the link was not measured.</param>
/// <param name="BytesPerSecond">The throughput of the bulk lanes. It is null if the link was not measured.</param>
/// <param name="Problem">One of <see cref="LinkProblems"/>, or null if the link was measured.</param>
public sealed record LinkSample(double? RoundTripMs, long? BytesPerSecond, string? Problem)
{
    public static LinkSample Unmeasured(string problem) => new(null, null, problem);
}
