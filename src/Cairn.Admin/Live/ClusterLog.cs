using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Telemetry;

namespace Cairn.Admin.Live;

/// <summary>Reads the logs of all nodes: first their latest entries, then with each call the new ones.</summary>
internal sealed class ClusterLog(AdminCall call, LogQuestion question, string? onlyNode)
{
    private readonly Dictionary<string, long> _seen = new(StringComparer.Ordinal);
    private int _limit = question.Limit;

    public async Task<LogReport> ReadAsync()
    {
        NodeAnswers<LogAnswer> answers = await Topics.Log.AskAsync(
            call.Services.Questions, question with { After = _seen, Limit = _limit }, LiveLimits.AnswerTime, onlyNode, call.Cancellation);
        foreach ((string node, LogAnswer answer) in answers.Given)
        {
            _seen[node] = answer.Last;
        }

        LogLine[] lines = [.. answers.Given.SelectMany(given => given.Answer.Lines).OrderBy(line => line.Time).TakeLast(_limit)];
        long all = answers.Given.Sum(given => given.Answer.Lines.Count + given.Answer.Omitted);
        _limit = LiveLimits.MaxEntries;
        return new LogReport(lines, all - lines.Length, answers.MissingNames, call.Request.Time.GetUtcNow());
    }
}
