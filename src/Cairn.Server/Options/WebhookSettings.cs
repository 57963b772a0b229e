using Cairn.Delivery.Events;
using Cairn.Http.Calls;

namespace Cairn.Server.Options;

/// <summary>The settings of the webhooks that receive events.</summary>
internal static class WebhookSettings
{
    private const string Start = "NOTIFY_WEBHOOK_";

    public static IReadOnlyList<Setting> All { get; } =
    [
        Of(
            EventWebhook.Endpoint,
            "url",
            "The URL that receives the events for arn:minio:sqs::_:webhook. Variables with the suffix _NAME configure another "
                + "webhook, arn:minio:sqs::NAME:webhook.",
            "http://... or https://..., without a password"),
        Of(EventWebhook.Token, "token", "The bearer token sent with each event.", "printable ASCII") with { IsSecret = true },
        Of(EventWebhook.Enable, "on|off", "Whether the event webhook is used. By default it is used if its URL is set.", "on, off"),
    ];

    public static IReadOnlyList<EventWebhook> Read(ServerOptions options, Action<string> refuse) =>
    [
        .. options.FindAll(All)
            .Select(webhook => EventWebhook.Read(
                webhook.Key,
                webhook.DistinctBy(pair => pair.Setting).ToDictionary(pair => pair.Setting.Name[Start.Length..], pair => pair.Value),
                options[ServerSettings.Region] ?? ApiOptions.DefaultRegion,
                (name, found) => refuse(
                    All.Single(one => one.Name == Start + name).FormatProblem(found, Setting.Prefix + Start + name + webhook.Key))))
            .OfType<EventWebhook>(),
    ];

    private static Setting Of(string name, string valueName, string description, string accepted) =>
        new(Start + name, valueName, description, accepted)
        {
            IsRepeatable = true,
            Aliases = ["MINIO_" + Start + name, "RUSTFS_" + Start + name],
        };
}
