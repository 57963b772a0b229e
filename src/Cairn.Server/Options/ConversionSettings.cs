namespace Cairn.Server.Options;

/// <summary>The setting that converts MinIO's drives in place.</summary>
internal static class ConversionSettings
{
    public const string Manual = "docs/migrate/minio-drives.md";

    public static readonly Setting Mode = new(
        "CONVERT_MINIO",
        "mode",
        "With on, a node that starts on MinIO's drives converts them once, without changing MinIO's files. With partial, it serves "
            + "clients even if some items could not be converted. With keep, it serves an earlier conversion even if MinIO has run since.",
        "off, on, partial or keep")
    {
        Default = "off",
    };

    public static string Variable => Mode.EnvironmentName;

    public static ConversionMode Read(ServerOptionsValidator validator) =>
        validator.ReadChoice(Mode, "off", "on", "partial", "keep", "true", "false") switch
        {
            "on" or "true" => ConversionMode.On,
            "partial" => ConversionMode.Partial,
            "keep" => ConversionMode.Keep,
            _ => ConversionMode.Off,
        };
}
