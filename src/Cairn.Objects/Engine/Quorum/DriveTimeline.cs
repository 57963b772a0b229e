using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Records how long one traced request waits for each drive.</summary>
/// <remarks>
/// Purpose: the timeline flows with the request's execution context, so no signature between the API and the drives carries it.
/// Invariant: nothing is recorded after <see cref="Close"/>, although work that the request began may go on.
/// Concurrency: drives respond on any thread.
/// </remarks>
public sealed class DriveTimeline
{
    /// <summary>
    /// This covers four steps on the widest partition. A request for many keys touches more drives, which are omitted.
    /// </summary>
    private const int MaxSpans = 64;

    private static readonly AsyncLocal<DriveTimeline?> Ambient = new();

    private readonly Lock _gate = new();
    private readonly List<DriveSpan> _spans = [];
    private readonly TimeProvider _time;
    private readonly long _start;
    private bool _isClosed;

    private DriveTimeline(TimeProvider time, long start) => (_time, _start) = (time, start);

    /// <summary>Null unless the calling request is traced.</summary>
    internal static DriveTimeline? Current => Ambient.Value;

    /// <summary>Records the calls of the calling asynchronous method and of all that it awaits.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="start">The timestamp at which the request began.</param>
    public static DriveTimeline Begin(TimeProvider time, long start) => Ambient.Value = new DriveTimeline(time, start);

    /// <returns>The spans in the order in which they began.</returns>
    public IReadOnlyList<DriveSpan> Close(TimeSpan end)
    {
        lock (_gate)
        {
            _isClosed = true;
            _spans.RemoveAll(span => span.Start > end);
            foreach (DriveSpan span in _spans)
            {
                span.End = span.Unanswered > 0 || span.End > end ? end : span.End;
                span.Total += end * span.Unanswered;
            }

            return _spans;
        }
    }

    internal void NoteCall(DriveStep step, DriveId drive, bool isSubstitute)
    {
        lock (_gate)
        {
            TimeSpan now = _time.GetElapsedTime(_start);
            DriveSpan? span = Find(step, drive);
            if (span is null && !_isClosed && _spans.Count < MaxSpans)
            {
                span = new DriveSpan(step, drive, now) { IsSubstitute = isSubstitute };
                _spans.Add(span);
            }

            // Total is the sum of the end times minus the sum of the start times, so no response has to be matched with
            // its call.
            span?.Total -= now;
            span?.Calls += 1;
            span?.Unanswered += 1;
        }
    }

    internal void NoteAnswer(DriveStep step, DriveId drive, DriveFault fault)
    {
        lock (_gate)
        {
            if (Find(step, drive) is { } span)
            {
                span.Unanswered--;
                span.End = _time.GetElapsedTime(_start);
                span.Total += span.End;
                span.Fault ??= fault == DriveFault.None ? null : fault.ToString();
            }
        }
    }

    private DriveSpan? Find(DriveStep step, DriveId drive) =>
        _isClosed ? null : _spans.Find(span => span.Step == step && span.Drive == drive);
}
