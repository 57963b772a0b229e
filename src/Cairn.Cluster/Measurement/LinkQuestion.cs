namespace Cairn.Cluster.Measurement;

/// <summary>Asks a node to measure its link to another node.</summary>
/// <param name="Survey">The ID of the survey, which must have reserved the node.</param>
/// <param name="To">The node that receives the data.</param>
/// <param name="DurationMs">How long to send data. The sender extends this time on a long link.</param>
internal sealed record LinkQuestion(Guid Survey, string To, int DurationMs);
