using Cairn.Client.Admin;
using Cairn.Telemetry;

namespace Cairn.Http.Tracing;

#pragma warning disable CA5394 // A sample of requests needs no secure random numbers.

/// <summary>One trace on one node: a random sample of the matching requests since the last collection.</summary>
/// <remarks>Concurrency: any caller. See: Vitter, "Random Sampling with a Reservoir" (1985), algorithm R.</remarks>
public sealed class TraceWatch(TraceQuestion question, long now)
{
    private readonly Lock _gate = new();
    private List<RequestReport> _sample = [];
    private long _matched;

    public TraceQuestion Question => question;

    /// <summary>The timestamp from which the lease counts.</summary>
    public long CollectedAt { get; private set; } = now;

    /// <summary>Draws a sample of the cluster from the samples of its nodes, so that a busy node has its share.</summary>
    /// <param name="answers">Of the nodes.</param>
    /// <param name="count">At most the size of the nodes' samples.</param>
    /// <returns>The oldest first.</returns>
    public static RequestReport[] Merge(IEnumerable<TraceAnswer> answers, int count)
    {
        (Queue<RequestReport> Sample, long Left)[] nodes =
            [.. answers.Select(answer => (new Queue<RequestReport>(answer.Sample.Shuffle()), answer.Matched))];
        List<RequestReport> drawn = [];
        for (long left = nodes.Sum(node => node.Left); left > 0 && count > 0; left--, count--)
        {
            int index = 0;
            for (long lot = Random.Shared.NextInt64(left); lot >= nodes[index].Left; index++)
            {
                lot -= nodes[index].Left;
            }

            nodes[index].Left--;
            if (nodes[index].Sample.TryDequeue(out RequestReport? request))
            {
                drawn.Add(request);
            }
        }

        return [.. drawn.OrderBy(request => request.Time)];
    }

    /// <param name="request">Matches the filter.</param>
    /// <param name="spans">Called only if the request enters the sample.</param>
    public void Add(RequestReport request, Func<IReadOnlyList<RequestSpan>> spans)
    {
        lock (_gate)
        {
            _matched++;
            long place = _matched <= question.Rate ? _sample.Count : Random.Shared.NextInt64(_matched);
            if (place >= question.Rate)
            {
                return;
            }

            if (place == _sample.Count)
            {
                _sample.Add(request);
            }

            _sample[(int)place] = question.HasSpans ? request with { Spans = spans() } : request;
        }
    }

    public TraceAnswer Collect(long timestamp)
    {
        lock (_gate)
        {
            // Clients choose the length of these texts, and the answer shares its link with calls of drives.
            int text = 0;
            IEnumerable<RequestReport> fitting = _sample.Shuffle()
                .TakeWhile(request => (text += (request.Key?.Length ?? 0) + (request.UserAgent?.Length ?? 0)) < LiveLimits.MaxAnswerText);
            TraceAnswer answer = new([.. fitting.OrderBy(request => request.Time)], _matched);
            (_sample, _matched, CollectedAt) = ([], 0, timestamp);
            return answer;
        }
    }
}
