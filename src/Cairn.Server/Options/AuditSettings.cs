using System.Globalization;
using Cairn.Telemetry.Audit;

namespace Cairn.Server.Options;

/// <summary>The settings of the audit log, which cairn server and cairn tables share.</summary>
internal static class AuditSettings
{
    private static readonly Setting File = new(
        "AUDIT_FILE",
        "file",
        "The audit log file, which gets one line of JSON for each request. By default nothing is recorded.",
        "a file in a directory the server may write to, outside the drives");

    private static readonly Setting Rotation = new(
        "AUDIT_ROTATION",
        "size,period,files",
        "The size and age at which the audit file is rotated, and how many files are kept. Use off if another tool rotates it.",
        AuditRotation.Accepted)
    {
        Default = "100MiB,24h,10",
    };

    private static readonly Setting Webhook = new(
        "AUDIT_WEBHOOK", "url", "A URL that receives the audit records by HTTP POST.", "http://... or https://..., without a password")
    {
        Aliases = ["MINIO_AUDIT_WEBHOOK_ENDPOINT", "RUSTFS_AUDIT_WEBHOOK_ENDPOINT"],
    };

    private static readonly Setting Token = new(
        "AUDIT_WEBHOOK_TOKEN", "token", "The bearer token sent with each request to the audit webhook.", "printable ASCII")
    {
        IsSecret = true,
        Aliases = ["MINIO_AUDIT_WEBHOOK_AUTH_TOKEN", "RUSTFS_AUDIT_WEBHOOK_AUTH_TOKEN"],
    };

    private static readonly Setting Batch = new(
        "AUDIT_WEBHOOK_BATCH", "records", "The maximum number of records in one request to the audit webhook, one per line.", "1 to 10000")
    {
        Default = "1",
        Aliases = ["MINIO_AUDIT_WEBHOOK_BATCH_SIZE", "RUSTFS_AUDIT_WEBHOOK_BATCH_SIZE"],
    };

    private static readonly Setting Queue = new(
        "AUDIT_QUEUE_DIR",
        "directory",
        "The directory that queues records for the audit webhook. The default is .cairn-audit next to the credentials file, or in "
            + "the working directory for cairn tables.",
        "a directory that only this node uses, outside the drives")
    {
        Aliases = ["MINIO_AUDIT_WEBHOOK_QUEUE_DIR", "RUSTFS_AUDIT_WEBHOOK_QUEUE_DIR"],
    };

    private static readonly Setting Enable = new(
        "AUDIT_WEBHOOK_ENABLE", "on|off", "Whether the audit webhook is used. By default it is used if its URL is set.", "on, off")
    {
        Aliases = ["MINIO_AUDIT_WEBHOOK_ENABLE", "RUSTFS_AUDIT_WEBHOOK_ENABLE", "RUSTFS_AUDIT_ENABLE"],
    };

    public static IReadOnlyList<Setting> All { get; } = [File, Rotation, Webhook, Enable, Token, Batch, Queue];

    /// <param name="options">As read.</param>
    /// <param name="stateFolder">Where the queue is by default.</param>
    /// <param name="isOnDrive">Whether a full path lies on a drive.</param>
    /// <param name="problems">Gets a sentence for each value that is refused.</param>
    /// <returns>Null: no destination is set.</returns>
    public static AuditOptions? Read(ServerOptions options, string stateFolder, Func<string, bool> isOnDrive, List<string> problems)
    {
        AuditRotation? rotation = null;
        string? file = options[File] is { } given ? Path.GetFullPath(given) : null, wish = options[Enable]?.ToUpperInvariant();
        string pace = options[Rotation]!;
        Demand(Rotation, pace == "off" || AuditRotation.TryParse(pace, out rotation), $"'{pace}' is not valid");
        Demand(File, file is null || !isOnDrive(file), $"{file} is on a data drive");
        Demand(Enable, wish is null or "ON" or "OFF" or "TRUE" or "FALSE", $"'{options[Enable]}' is not a valid choice");
        Demand(Webhook, options[Webhook] is not null || wish is not ("ON" or "TRUE"), "is required when the webhook is on");
        AuditWebhookOptions? webhook = options[Webhook] is { } address && wish is not ("OFF" or "FALSE") ? ReadWebhook(address) : null;
        return file is null && webhook is null ? null : new AuditOptions { File = file, Rotation = rotation, Webhook = webhook };

        AuditWebhookOptions ReadWebhook(string text)
        {
            Demand(Webhook, AuditWebhookOptions.TryParseAddress(text, out Uri? uri), "the address is not valid");
            Demand(Token, options[Token]?.Any(c => c is < ' ' or > '~') != true, "the token may contain only printable ASCII characters");
            bool isNumber = int.TryParse(options[Batch], NumberStyles.None, CultureInfo.InvariantCulture, out int batch);
            Demand(Batch, isNumber && batch is >= 1 and <= AuditWebhookOptions.MaxBatchSize, $"'{options[Batch]}' is out of range");
            return new(uri!, options[Token], batch, Path.GetFullPath(options[Queue] ?? Path.Combine(stateFolder, ".cairn-audit")));
        }

        void Demand(Setting setting, bool holds, string found) =>
            problems.AddRange(holds ? [] : [setting.FormatProblem(found)]);
    }
}
