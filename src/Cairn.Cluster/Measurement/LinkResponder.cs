using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Measurement;

/// <summary>Does this node's part in a <see cref="LinkSurvey"/>.</summary>
/// <remarks>
/// Invariants: one survey at a time holds the reservation of the node, and the node measures one link at a time.
/// Failure: a reservation that is not renewed expires, so a coordinator that crashes does not block later surveys.
/// Concurrency: thread-safe.
/// </remarks>
public sealed class LinkResponder
{
    /// <summary>A survey renews its reservations before each round, and this exceeds the timeouts of one round.</summary>
    internal static readonly TimeSpan Lease = TimeSpan.FromMinutes(1);

    private readonly ClusterQuestions _questions;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private Guid? _survey;
    private long _reservedAt;
    private bool _isMeasuring;

    private LinkResponder(ClusterQuestions questions, TimeProvider time)
    {
        _questions = questions;
        _time = time;
    }

    /// <summary>Registers this node's handlers.</summary>
    public static void Register(ClusterQuestions questions, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(questions);
        LinkResponder responder = new(questions, time);
        questions.Answer(LinkTopics.Discard, static (_, _) => new([]));
        LinkTopics.Measure.Answer(questions, responder.MeasureAsync);
        LinkTopics.Reserve.Answer(questions, (question, _) => new(new ReservationAnswer(responder.TryReserve(question))));
    }

    private bool TryReserve(ReservationQuestion question)
    {
        lock (_gate)
        {
            if (_survey is not null && _survey != question.Survey && _time.GetElapsedTime(_reservedAt) < Lease)
            {
                return false;
            }

            _survey = question.IsRelease ? null : question.Survey;
            _reservedAt = _time.GetTimestamp();
            return true;
        }
    }

    private async ValueTask<LinkSample> MeasureAsync(LinkQuestion question, CancellationToken cancellationToken)
    {
        NodeLink? link = _questions.FindLink(question.To);
        if (LinkTopics.FindProblem(link) is { } problem)
        {
            return LinkSample.Unmeasured(problem);
        }

        lock (_gate)
        {
            if (_survey != question.Survey || _isMeasuring)
            {
                // A node without a reservation has restarted during the round.
                return LinkSample.Unmeasured(_survey is null ? LinkProblems.Unreachable : LinkProblems.Busy);
            }

            _isMeasuring = true;
        }

        try
        {
            return await new LinkProbe(link!, _time).MeasureAsync(TimeSpan.FromMilliseconds(question.DurationMs), cancellationToken);
        }
        finally
        {
            lock (_gate)
            {
                _isMeasuring = false;
            }
        }
    }
}
