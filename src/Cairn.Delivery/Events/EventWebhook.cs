using Cairn.Objects.Events;
using Cairn.Primitives.Jobs;
using Cairn.Telemetry;
using Cairn.Telemetry.Audit;

namespace Cairn.Delivery.Events;

/// <summary>A receiver of events that takes each by POST.</summary>
/// <param name="id">The ending of its variables; _ where they have none, as in MinIO.</param>
/// <param name="address">Its path and query may be secret.</param>
/// <param name="token">Proves to the receiver who sends; null: nothing does.</param>
/// <param name="region">Of the store.</param>
public sealed class EventWebhook(string id, Uri address, string? token, string region) : IEventTarget
{
    /// <summary>What can be set, by the end of its name.</summary>
    public const string Endpoint = "ENDPOINT";

    public const string Token = "AUTH_TOKEN";
    public const string Enable = "ENABLE";

    public const int LongestId = 64;

    private static readonly HttpClient Http = WebhookClient.Create(answerTime: TimeSpan.FromSeconds(30));

    public string Name { get; } = id.ToLowerInvariant() + ":webhook";

    /// <summary>Checks what the operator has set for one webhook.</summary>
    /// <param name="ending">Of its variables, with the underscore; may be empty.</param>
    /// <param name="values">By the names above.</param>
    /// <param name="region">Of the store.</param>
    /// <param name="refuse">Takes the name of a setting, and what is wrong with it.</param>
    /// <returns>Null when it is switched off, or has no usable address.</returns>
    public static EventWebhook? Read(
        string ending, IReadOnlyDictionary<string, string> values, string region, Action<string, string> refuse)
    {
        ArgumentNullException.ThrowIfNull(ending);
        ArgumentNullException.ThrowIfNull(refuse);
        string wish = values.GetValueOrDefault(Enable, "on").ToLowerInvariant();
        string id = ending.Length == 0 ? "_" : ending[1..];
        string? token = values.GetValueOrDefault(Token);
        if (wish is not ("on" or "true"))
        {
            Check(wish is "off" or "false", Enable, $"'{wish}' is not a valid value");
            return null;
        }

        Check(IsId(id), Endpoint, $"a webhook name can have at most {LongestId} characters: letters, digits, _ and -");
        Check(token?.Any(letter => letter is < ' ' or > '~') != true, Token, "the token may contain only printable ASCII characters");
        bool hasAddress = AuditWebhookOptions.TryParseAddress(values.GetValueOrDefault(Endpoint, ""), out Uri? address);
        Check(hasAddress, Endpoint, "the address is missing or invalid");
        return hasAddress ? new EventWebhook(id, address!, token, region) : null;

        void Check(bool holds, string setting, string problem)
        {
            if (!holds)
            {
                refuse(setting, problem);
            }
        }
    }

    public static bool IsId(string id) =>
        id.Length <= LongestId && id.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-');

    public async Task<DeliveryFailure?> SendAsync(ObjectEvent told, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(told);
        byte[] body = EventRecord.ForTarget(told, region);
        DeliveryFailure? problem = await WebhookClient.PostAsync(
            Http, address, WebhookClient.AuthorizationOf(token), body, "application/json", cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return problem;
    }
}
