using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Tracing;
using Cairn.Telemetry;

namespace Cairn.Admin.Live;

/// <summary>Collects one trace from all nodes, and keeps it to its rate.</summary>
/// <remarks>The allowance of a quiet second is saved, so that a short burst is shown whole. Concurrency: one caller.</remarks>
internal sealed class ClusterTrace(AdminCall call, TraceQuestion question, string? onlyNode) : IAsyncDisposable
{
    private long _collectedAt = call.Request.Time.GetTimestamp();
    private double _allowance = question.Rate;

    /// <summary>The first call begins the trace on the nodes.</summary>
    public async Task<TraceReport> CollectAsync()
    {
        TimeProvider time = call.Request.Time;
        double seconds = time.GetElapsedTime(_collectedAt).TotalSeconds;
        _collectedAt = time.GetTimestamp();
        NodeAnswers<TraceAnswer> answers = await AskAsync(question, call.Cancellation);
        _allowance = Math.Min(question.Rate, _allowance + (seconds * question.Rate));
        RequestReport[] requests = TraceWatch.Merge(answers.Given.Select(given => given.Answer), (int)_allowance);
        _allowance -= requests.Length;
        return new TraceReport(
            requests,
            answers.Given.Sum(given => given.Answer.Matched),
            seconds,
            [.. answers.MissingNames, .. answers.Given.Where(given => given.Answer.IsRefused).Select(given => given.Node)],
            time.GetUtcNow());
    }

    /// <summary>Ends the trace on the nodes; one that does not hear it waits for the lease.</summary>
    public async ValueTask DisposeAsync() => await AskAsync(question with { Rate = 0 }, CancellationToken.None);

    private Task<NodeAnswers<TraceAnswer>> AskAsync(TraceQuestion asked, CancellationToken cancellationToken) =>
        Topics.Trace.AskAsync(call.Services.Questions, asked, LiveLimits.AnswerTime, onlyNode, cancellationToken);
}
