namespace Cairn.Api.Metrics.History;

/// <summary>Places in <see cref="HistoryRow.Counts"/>. They are stored: add new ones at the end.</summary>
internal enum HistoryCounter
{
    Requests = 0,
    ClientErrors,
    ServerErrors,
    SentBytes,
    ReceivedBytes,
    LinkBytes,
    HealedBytes,
    DriveCalls,
    DriveMicroseconds,
    Gets,
    Puts,
}
