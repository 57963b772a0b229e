using Cairn.Api.Admin;
using Cairn.Api.Admin.Operations;
using Cairn.Api.Doctor;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Security.Identities;

namespace Cairn.Api.Live;

/// <summary>The questions that nodes ask each other for an operator. See: docs/formats/wire.md.</summary>
internal static class Topics
{
    private static LiveJson Json => LiveJson.Default;

    public static JsonTopic<TraceQuestion, TraceAnswer> Trace { get; } = new("trace", () => (Json.TraceQuestion, Json.TraceAnswer));

    public static JsonTopic<LogQuestion, LogAnswer> Log { get; } = new("log", () => (Json.LogQuestion, Json.LogAnswer));

    public static JsonTopic<AuditQuestion, AuditAnswer> Audit { get; } = new("audit", () => (Json.AuditQuestion, Json.AuditAnswer));

    public static JsonTopic<NoFields, NodeSettings> Settings { get; } = new("settings", () => (Json.NoFields, Json.NodeSettings));

    public static JsonTopic<NoFields, MachineReport> Machine { get; } = new("machine", () => (Json.NoFields, Json.MachineReport));

    public static JsonTopic<NoFields, UptimeAnswer> Uptime { get; } = new("uptime", () => (Json.NoFields, Json.UptimeAnswer));

    public static JsonTopic<NoFields, NoFields> Restart { get; } = new("restart", () => (Json.NoFields, Json.NoFields));

    public static JsonTopic<NoFields, TurnAnswer> Turn { get; } = new("turn", () => (Json.NoFields, Json.TurnAnswer));

    public static JsonTopic<SettingQuestion, NodeSettings> Set { get; } = new("set", () => (Json.SettingQuestion, Json.NodeSettings));

    public static JsonTopic<DriveQuestion, DriveAnswer> Drive { get; } = new("drive", () => (Json.DriveQuestion, Json.DriveAnswer));

    public static JsonTopic<NoFields, KeyUseAnswer> KeyUse { get; } = new("key-use", () => (Json.NoFields, Json.KeyUseAnswer));

    /// <summary>Has this node answer all of them.</summary>
    public static void Answer(ApiParts parts, AdminServices services, RequestTracer tracer, KeyUses keys)
    {
        ClusterQuestions questions = services.Questions;
        string node = questions.OwnNode;
        long started = parts.Time.GetTimestamp();
        NodeSetup setup = parts.Setup ?? new NodeSetup(new RecentLog(parts.Time), [], [], static _ => null);
        AuditSearch audit = new(parts.Audit?.File, node);
        MachineSurvey machine = new(parts, services);
        RunningSettings settings = new(setup, node);
        Trace.Answer(questions, (question, _) => new(tracer.Collect(question)));
        Log.Answer(questions, (question, _) => new(setup.Log.Find(question, node)));
        Audit.Answer(questions, audit.SearchAsync);
        Settings.Answer(questions, (_, _) => new(settings.Get()));
        Set.Answer(questions, (change, _) => new(settings.Apply(change)));
        Turn.Answer(questions, (_, cancellationToken) => RestartNode.JudgeAsync(services, cancellationToken));
        Drive.Answer(questions, (question, cancellationToken) => GetDrive.FindAsync(services, question.Id, cancellationToken));
        KeyUse.Answer(questions, (_, _) =>
        {
            (Dictionary<string, DateTimeOffset> lastUsed, DateTimeOffset since) = keys.GetAll();
            return new(new KeyUseAnswer(lastUsed, since));
        });
        Machine.Answer(questions, (_, cancellationToken) => machine.ReadAsync(cancellationToken));
        Uptime.Answer(questions, (_, _) => new(new UptimeAnswer((long)parts.Time.GetElapsedTime(started).TotalSeconds)));
        Restart.Answer(questions, (nothing, _) =>
        {
            parts.Serving.RequestRestart();
            return new(nothing);
        });
    }

    /// <summary>Asks all nodes a question without fields that they answer from memory.</summary>
    public static Task<NodeAnswers<T>> AskAsync<T>(this JsonTopic<NoFields, T> topic, AdminCall call)
        where T : class =>
        topic.AskAsync(call.Services.Questions, new NoFields(), LiveLimits.AnswerTime, onlyNode: null, call.Cancellation);
}
