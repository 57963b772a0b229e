namespace Cairn.Federation.Reporting;

/// <summary>What one node has exchanged with another site since it started.</summary>
/// <param name="EventsSent">States that the other site has merged from this site's log.</param>
/// <param name="EventsReceived">States of its log, or of a comparison, that changed this site.</param>
/// <param name="BytesSent">After compression.</param>
/// <param name="BytesSaved">By compression.</param>
public readonly record struct StreamCounts(long EventsSent, long EventsReceived, long BytesSent, long BytesSaved);
