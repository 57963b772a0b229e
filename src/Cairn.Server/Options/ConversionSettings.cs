using Cairn.Cluster.Topology;

namespace Cairn.Server.Options;

/// <summary>The setting that converts MinIO's drives in place.</summary>
internal static class ConversionSettings
{
    public const string Manual = "docs/operating/minio-drives.md";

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

    public static ConversionMode Read(ServerOptionsValidator validator, ClusterTopology? topology)
    {
        ConversionMode mode = validator.ReadChoice(Mode, "off", "on", "partial", "keep", "true", "false") switch
        {
            "on" or "true" => ConversionMode.On,
            "partial" => ConversionMode.Partial,
            "keep" => ConversionMode.Keep,
            _ => ConversionMode.Off,
        };
        if (mode != ConversionMode.Off && topology is { IsDistributed: true })
        {
            validator.Refuse(
                Mode,
                "a cluster cannot be converted in place, because no node can read the drives of the others. Start the cluster on empty "
                    + $"folders, and copy the data from the running MinIO with 'cairn migrate' ({Manual})",
                "off, unless all drives are given as local paths");
        }

        return mode;
    }
}
