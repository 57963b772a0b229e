using Cairn.Client.Admin;
using Cairn.Http.Calls;
using Cairn.Objects.Layout;
using Cairn.Telemetry;

namespace Cairn.Http.Tracing;

/// <summary>Hands the requests of this node to the traces that somebody watches.</summary>
/// <remarks>
/// Cost: while nobody watches, a request reads one field here. Failure: a trace whose node has died ends with its lease, at the next
/// request; no timer runs. Concurrency: requests read an immutable array, which is replaced under the lock.
/// </remarks>
public sealed class RequestTracer(string node, Func<StoreLayout> layout, TimeProvider time)
{
    private readonly Lock _gate = new();
    private volatile TraceWatch[] _watches = [];

    public string Node => node;

    public StoreLayout Layout => layout();

    /// <summary>The traces whose lease still runs.</summary>
    public TraceWatch[] GetWatches()
    {
        if (_watches.Length > 0 && Array.Exists(_watches, IsExpired))
        {
            lock (_gate)
            {
                _watches = Array.FindAll(_watches, watch => !IsExpired(watch));
            }
        }

        return _watches;
    }

    /// <returns>Null while nobody watches. Dispose it when the request has been answered.</returns>
    public TracedCall? Begin(ApiCall call) => GetWatches() is { Length: > 0 } watches
        ? new TracedCall(this, call, Array.Exists(watches, static watch => watch.Question.HasSpans))
        : null;

    public void Add(RequestReport request, Func<IReadOnlyList<RequestSpan>> spans)
    {
        foreach (TraceWatch watch in _watches)
        {
            if (watch.Question.Filter.Matches(request, moreKeys: [], parameters: ""))
            {
                watch.Add(request, spans);
            }
        }
    }

    public TraceAnswer Collect(TraceQuestion question)
    {
        lock (_gate)
        {
            TraceWatch? known = Array.Find(GetWatches(), watch => watch.Question.Id == question.Id);
            if (question.Rate <= 0)
            {
                _watches = Array.FindAll(_watches, watch => watch != known);
            }
            else if (known is not null)
            {
                return known.Collect(time.GetTimestamp());
            }
            else if (_watches.Length >= LiveLimits.MaxWatches || question.Rate > LiveLimits.MaxRate)
            {
                return new TraceAnswer([], 0, IsRefused: true);
            }
            else
            {
                _watches = [.. _watches, new TraceWatch(question, time.GetTimestamp())];
            }

            return new TraceAnswer([], 0);
        }
    }

    private bool IsExpired(TraceWatch watch) => time.GetElapsedTime(watch.CollectedAt) > LiveLimits.Lease;
}
