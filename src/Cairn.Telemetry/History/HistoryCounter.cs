namespace Cairn.Telemetry.History;

/// <summary>Places in <see cref="HistoryRow.Counts"/>. They are stored: add new ones at the end.</summary>
public enum HistoryCounter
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
