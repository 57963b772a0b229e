using Cairn.Tables.Log;

namespace Cairn.Tables.Flushing;

/// <summary>The rows in an unbroken run of a lane's objects, and their size before compression.</summary>
internal sealed record LaneCount(LogEntry First, int Objects, long Rows, long SizeBytes);
