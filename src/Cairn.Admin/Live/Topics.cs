using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Tracing;
using Cairn.Telemetry;

namespace Cairn.Admin.Live;

/// <summary>The questions that nodes ask each other for an operator. See: docs/formats/wire.md.</summary>
internal static class Topics
{
    private static LiveJson Json => LiveJson.Default;

    public static JsonTopic<TraceQuestion, TraceAnswer> Trace { get; } = new("trace", () => (Json.TraceQuestion, Json.TraceAnswer));

    public static JsonTopic<LogQuestion, LogAnswer> Log { get; } = new("log", () => (Json.LogQuestion, Json.LogAnswer));

    public static JsonTopic<AuditQuestion, AuditAnswer> Audit { get; } = new("audit", () => (Json.AuditQuestion, Json.AuditAnswer));

    public static JsonTopic<NoFields, NodeSettings> Settings { get; } = new("settings", () => (Json.NoFields, Json.NodeSettings));

    public static JsonTopic<NoFields, MachineReport> Machine { get; } = new("machine", () => (Json.NoFields, Json.MachineReport));

    public static JsonTopic<NoFields, NodeAdvice> Advice { get; } = new("advice", () => (Json.NoFields, Json.NodeAdvice));

    public static JsonTopic<NoFields, UptimeAnswer> Uptime { get; } = new("uptime", () => (Json.NoFields, Json.UptimeAnswer));

    public static JsonTopic<NoFields, NoFields> Restart { get; } = new("restart", () => (Json.NoFields, Json.NoFields));

    public static JsonTopic<NoFields, TurnAnswer> Turn { get; } = new("turn", () => (Json.NoFields, Json.TurnAnswer));

    public static JsonTopic<SettingQuestion, NodeSettings> Set { get; } = new("set", () => (Json.SettingQuestion, Json.NodeSettings));

    public static JsonTopic<DriveQuestion, DriveAnswer> Drive { get; } = new("drive", () => (Json.DriveQuestion, Json.DriveAnswer));

    public static JsonTopic<DriveQuestion, ReplaceAnswer> Replace { get; } =
        new("replace-drive", () => (Json.DriveQuestion, Json.ReplaceAnswer));

    public static JsonTopic<NoFields, KeyUseAnswer> KeyUse { get; } = new("key-use", () => (Json.NoFields, Json.KeyUseAnswer));

    public static JsonTopic<ConsumptionReport, NoFields> Limits { get; } = new("limits", () => (Json.ConsumptionReport, Json.NoFields));

    /// <summary>Asks all nodes a question without fields that they answer from memory.</summary>
    public static Task<NodeAnswers<T>> AskAsync<T>(this JsonTopic<NoFields, T> topic, AdminCall call)
        where T : class =>
        topic.AskAsync(call.Services.Questions, new NoFields(), LiveLimits.AnswerTime, onlyNode: null, call.Cancellation);
}
