namespace Cairn.Cluster.Measurement;

/// <param name="IsGranted">False if another survey has reserved the node.</param>
internal sealed record ReservationAnswer(bool IsGranted);
