using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Objects.Safety;
using Cairn.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Restarts the node that is asked, or any node once the store can do without it.</summary>
/// <remarks>
/// The caller drives a rolling restart, one turn after the other. Concurrency: there is no lock, so two callers who ask within the
/// same moment can both get a turn.
/// </remarks>
internal static class RestartNode
{
    private static readonly S3Error MustWait = new("RestartMustWait", StatusCodes.Status409Conflict, "");

    // The answer comes first: leaving begins with the connection of the next one.
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        S3Error? error = await call.AnswerAsync(
            new RestartReceipt(call.Services.Serving.Instance), AdminJson.Default.RestartReceipt, StatusCodes.Status202Accepted);
        call.Services.Serving.RequestRestart();
        return error;
    }

    public static async Task<S3Error?> GetTurnAsync(AdminCall call) =>
        await call.AnswerAsync(await AskAllAsync(call), DiagnosticJson.Default.RestartReport);

    public static async Task<S3Error?> TakeTurnAsync(AdminCall call)
    {
        string[] nodes = [.. call.Services.Questions.Nodes.Where(call.Services.Cluster.Layout.HasNode)];
        string node = call.GetChoice("node", nodes) ?? throw LiveParameters.Refuse("node", string.Join(", ", nodes));
        RestartReport report = await AskAllAsync(call);
        if (report.WaitsFor.Count > 0 || !report.Instances.TryGetValue(node, out string? instance))
        {
            return MustWait.Because($"Nothing was restarted. {string.Join(' ', report.WaitsFor)}");
        }

        if (node == call.Services.Questions.OwnNode)
        {
            return await HandleAsync(call);
        }

        NodeAnswers<NoFields> told =
            await Topics.Restart.AskAsync(call.Services.Questions, new NoFields(), LiveLimits.AnswerTime, node, call.Cancellation);
        return told.Missing.Count > 0
            ? S3Error.ServiceUnavailable.Because(
                $"{node} did not confirm the restart. Check whether that node is shutting down before you try again.")
            : await call.AnswerAsync(new RestartReceipt(instance), AdminJson.Default.RestartReceipt, StatusCodes.Status202Accepted);
    }

    /// <summary>What this node knows that stands against a restart. Each node knows its own drives and repairs best.</summary>
    public static async ValueTask<TurnAnswer> JudgeAsync(AdminServices services, CancellationToken cancellationToken)
    {
        ReadinessReport readiness = await services.Readiness.RunAsync(cancellationToken);
        ClusterStatus status = services.Cluster.Create([], readiness);
        string[] unfit =
        [
            .. from node in status.Nodes
               where node.Drives.Count > 0 && node is not { State: "active", IsSuspect: false }
               select RestartVerdict.DescribeAbsent(node.Name),
        ];
        string[] waitsFor = services.Serving.RestartRequested.IsCompleted || !readiness.IsReady
            ? [RestartVerdict.DescribeAbsent(status.AnsweredBy)]
            : unfit.Length > 0 || status.IsWhole ? unfit
            : [RestartVerdict.Healing];
        return new TurnAnswer(status.Instance, waitsFor);
    }

    // Nodes whose drives have left the store do not count: after a restart they would wait to be taken in again.
    private static async Task<RestartReport> AskAllAsync(AdminCall call)
    {
        Task<NodeAnswers<TurnAnswer>> asking = Topics.Turn.AskAsync(call);
        RestartVerdict verdict =
            await call.Services.Store.Safety.ReadRestartAsync(call.Services.Questions, call.Cancellation);
        NodeAnswers<TurnAnswer> answers = await asking;
        Func<string, bool> counts = call.Services.Cluster.Layout.HasNode;
        (string Node, TurnAnswer Answer)[] given = [.. answers.Given.Where(one => counts(one.Node))];
        IEnumerable<string> silent =
            answers.Missing.Select(node => node.Node).Where(counts).Select(RestartVerdict.DescribeAbsent);
        return new RestartReport(
            given.ToDictionary(one => one.Node, one => one.Answer.Instance),
            [.. silent.Union(verdict.WaitsFor).Union(given.SelectMany(one => one.Answer.WaitsFor))],
            call.Request.Time.GetUtcNow())
        {
            IsVerified = true,
            Warnings = verdict.Warnings,
        };
    }
}
