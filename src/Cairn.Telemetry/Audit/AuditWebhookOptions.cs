namespace Cairn.Telemetry.Audit;

/// <summary>Where records are sent, and how.</summary>
/// <param name="Address">Takes them by POST.</param>
/// <param name="Token">Proves to the receiver who sends; null: nothing does.</param>
/// <param name="BatchSize">The most records of one request.</param>
/// <param name="QueueFolder">Where records wait until they were received; of this node alone.</param>
public sealed record AuditWebhookOptions(Uri Address, string? Token, int BatchSize, string QueueFolder)
{
    public const int MaxBatchSize = 10_000;

    /// <summary>For the log, and thus for support bundles: without path and query, which may hold a token.</summary>
    internal string Name => Address.GetLeftPart(UriPartial.Authority);

    internal string? Authorization => WebhookClient.AuthorizationOf(Token);

    /// <summary>Reads an address.</summary>
    public static bool TryParseAddress(string text, out Uri? address) =>
        Uri.TryCreate(text, UriKind.Absolute, out address)
        && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps)
        && address.UserInfo.Length == 0;

    /// <summary>Without the token.</summary>
    public override string ToString() => $"AuditWebhookOptions {Name}";
}
