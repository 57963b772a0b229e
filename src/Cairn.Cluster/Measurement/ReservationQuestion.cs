namespace Cairn.Cluster.Measurement;

/// <summary>Reserves a node for a survey, renews the reservation, or releases it.</summary>
internal sealed record ReservationQuestion(Guid Survey, bool IsRelease);
