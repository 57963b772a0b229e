using System.Globalization;
using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Telemetry.History;

namespace Cairn.Admin.Operations;

/// <summary>Asks the nodes what they have recorded, and adds it up.</summary>
public static class GetMetricHistory
{
    public static readonly JsonTopic<HistoryRange, HistoryExcerpt> Topic =
        new("metrics", static () => (HistoryJson.Default.HistoryRange, HistoryJson.Default.HistoryExcerpt));

    private const int DefaultSeconds = 3600;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        DateTimeOffset asOf = call.Request.Time.GetUtcNow();
        long now = asOf.ToUnixTimeSeconds();
        long to = ReadTime(call, "to", now) ?? now;
        long from = ReadTime(call, "from", now) ?? to - DefaultSeconds;
        string[] names = call.QueryAll("names") is { Length: > 0 } named ? named : [.. HistorySeries.Names];
        string? node = call.Query("node");
        ClusterQuestions questions = call.Services.Questions;
        string? problem = from >= to ? "'from' must be a time before 'to'."
            : !names.All(HistorySeries.Names.Contains) ? $"'names' accepts only: {string.Join(", ", HistorySeries.Names)}."
            : node is not null && !questions.Nodes.Contains(node) ? $"'node' must be one of: {string.Join(", ", questions.Nodes)}."
            : null;
        if (problem is not null)
        {
            return S3Error.InvalidArgument.Because(problem);
        }

        var range = HistoryRange.Plan(from, to, now);
        NodeAnswers<HistoryExcerpt> answers = await Topic.AskAsync(questions, range, Patience, node, call.Cancellation);
        MetricHistory history = new()
        {
            AsOf = asOf,
            Missing = answers.MissingNames,
            StepSeconds = range.Step,
            Times = [.. range.ListTimes()],
            Series = HistorySeries.Compute(names, range, answers.Given.SelectMany(given => given.Answer.Rows)),
            Marks = [.. answers.Given.SelectMany(given => given.Answer.Marks).OrderBy(mark => mark.Time)],
        };
        return await call.AnswerAsync(history, AdminJson.Default.MetricHistory);
    }

    private static long? ReadTime(AdminCall call, string parameter, long now) =>
        call.Query(parameter) is not { } text ? null
        : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long seconds)
            ? (seconds < 0 ? now + seconds : seconds)
            : throw new S3Exception(S3Error.InvalidArgument.Because(
                $"'{parameter}' must be a Unix time in seconds, or a negative number of seconds relative to now."));
}
