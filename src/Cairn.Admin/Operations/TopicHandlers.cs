using Cairn.Admin.Calls;
using Cairn.Admin.Doctor;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Cluster.Measurement;
using Cairn.Cluster.Questions;
using Cairn.Http.Tracing;
using Cairn.Security.Identities;
using Cairn.Security.Limits;
using Cairn.Telemetry;

namespace Cairn.Admin.Operations;

/// <summary>Registers the handlers with which this node responds to questions from other nodes.</summary>
public static class TopicHandlers
{
    /// <summary>Has this node answer all of them.</summary>
    public static void Register(ApiParts parts, AdminServices services, RequestTracer tracer, KeyUses keys)
    {
        ClusterQuestions questions = services.Questions;
        string node = questions.OwnNode;
        long started = parts.Time.GetTimestamp();
        NodeSetup setup = parts.Setup ?? new NodeSetup(new RecentLog(parts.Time), [], [], static _ => null);
        AuditSearch audit = new(parts.Audit?.File, node);
        MachineSurvey machine = new(parts, services);
        RunningSettings settings = new(setup, parts.Store.Pace.Setting, node);
        parts.Store.Safety.Serve(questions);
        Topics.Advice.Answer(questions, (_, cancellationToken) => NodeExamination.RunAsync(services, parts.Time, cancellationToken));
        parts.Store.Changes.Peers.Start(questions);
        LinkResponder.Register(questions, parts.Time);
        Topics.Trace.Answer(questions, (question, _) => new(tracer.Collect(question)));
        Topics.Log.Answer(questions, (question, _) => new(setup.Log.Find(question, node)));
        Topics.Audit.Answer(questions, audit.SearchAsync);
        Topics.Settings.Answer(questions, (_, _) => new(settings.Get()));
        Topics.Set.Answer(questions, (change, _) => new(settings.Apply(change)));
        Topics.Turn.Answer(questions, (_, cancellationToken) => RestartNode.JudgeAsync(services, cancellationToken));
        Topics.Drive.Answer(questions, (question, cancellationToken) => GetDrive.FindAsync(services, question.Id, cancellationToken));
        Topics.Replace.Answer(questions, (question, _) => ReplaceDrive.RunAsync(parts.Cluster, question.Id));
        Topics.KeyUse.Answer(questions, (_, _) =>
        {
            (Dictionary<string, DateTimeOffset> lastUsed, DateTimeOffset since) = keys.GetAll();
            return new(new KeyUseAnswer(lastUsed, since));
        });
        Topics.Machine.Answer(questions, (_, cancellationToken) => machine.ReadAsync(cancellationToken));
        Topics.Uptime.Answer(questions, (_, _) => new(new UptimeAnswer((long)parts.Time.GetElapsedTime(started).TotalSeconds)));
        Topics.Restart.Answer(questions, (nothing, _) =>
        {
            parts.Serving.RequestRestart();
            return new(nothing);
        });
        if (parts.Credentials.Identities is { } identities)
        {
            ShareAllowances(identities.Allowances, questions);
        }
    }

    private static void ShareAllowances(Allowances allowances, ClusterQuestions questions)
    {
        allowances.SendAsync = used => Topics.Limits.AskAsync(
            questions, new ConsumptionReport(questions.OwnNode, used), LiveLimits.AnswerTime, onlyNode: null, CancellationToken.None);
        Topics.Limits.Answer(questions, (report, _) =>
        {
            if (report.Node != questions.OwnNode)
            {
                allowances.Apply(report.Used);
            }

            return new(new NoFields());
        });
    }
}
