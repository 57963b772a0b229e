using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Http.Tracing;
using Cairn.Telemetry;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Operations;

/// <summary>Shows the requests, the logs and the audit records of all nodes.</summary>
internal static class LiveOperations
{
    public static async Task<S3Error?> TraceAsync(AdminCall call)
    {
        bool hasSpans = call.GetFlag("spans");
        int rate = call.GetNumber("rate", 1, hasSpans ? LiveLimits.MaxRateWithSpans : LiveLimits.MaxRate) ?? LiveLimits.DefaultRate;
        await using ClusterTrace trace =
            new(call, new TraceQuestion(Guid.NewGuid(), call.GetFilter(), rate, hasSpans), call.GetNode());
        return await call.Services.Streams.SendEventsAsync(call, trace.CollectAsync, DiagnosticJson.Default.TraceReport);
    }

    public static async Task<S3Error?> GetLogAsync(AdminCall call)
    {
        var level = (LogLevel)Array.IndexOf(RecentLog.Levels, call.GetChoice("level", RecentLog.Levels) ?? "trace");
        LogQuestion question = new(call.GetNumber("limit", 0, LiveLimits.MaxEntries) ?? LiveLimits.DefaultEntries, level)
        {
            Text = call.GetText("text"),
            Since = call.GetTime("since"),
            Until = call.GetTime("until"),
        };
        ClusterLog log = new(call, question, call.GetNode());
        return call.GetFlag("follow")
            ? await call.Services.Streams.SendEventsAsync(call, log.ReadAsync, DiagnosticJson.Default.LogReport)
            : await call.AnswerAsync(await log.ReadAsync(), DiagnosticJson.Default.LogReport);
    }

    public static async Task<S3Error?> GetAuditAsync(AdminCall call)
    {
        int limit = call.GetNumber("limit", 1, LiveLimits.MaxEntries) ?? LiveLimits.DefaultEntries;
        AuditQuestion question = new(call.GetFilter(), limit)
        {
            Since = call.GetTime("since"),
            Until = call.GetTime("until"),
            From = AuditPages.Decode(call.Query("from")),
            KnowsOverflow = true,
        };
        NodeAnswers<AuditAnswer> answers =
            await Topics.Audit.AskAsync(call.Services.Questions, question, LiveLimits.SearchTime, call.GetNode(), call.Cancellation);
        AuditReport page = AuditPages.Merge(answers, question, call.Request.Time.GetUtcNow());
        return await call.AnswerAsync(page, DiagnosticJson.Default.AuditReport);
    }
}
