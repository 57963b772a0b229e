namespace Cairn.Telemetry.Audit;

/// <summary>Where the audit log goes. Immutable; validated by whoever reads the configuration.</summary>
public sealed record AuditOptions
{
    /// <summary>Null: to no file.</summary>
    public string? File { get; init; }

    /// <summary>Null: another program rotates the file, or nobody does.</summary>
    public AuditRotation? Rotation { get; init; }

    /// <summary>Null: to no webhook.</summary>
    public AuditWebhookOptions? Webhook { get; init; }
}
