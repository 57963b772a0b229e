using Cairn.Telemetry;

namespace Cairn.Admin.Minio;

/// <summary>Names an operation of MinIO's admin API that Cairn lacks, and what to use instead.</summary>
internal static class MinioGaps
{
    /// <summary>Characters of a path that a message repeats; MinIO's are shorter.</summary>
    private const int MaxPath = 64;

    /// <summary>The first row whose word is in the path counts.</summary>
    private static readonly (string[] Words, string Instead)[] Rows =
    [
        (["config"], "Nodes are configured with flags and environment variables. 'cairn admin settings' shows them."),
        (["pools/", "rebalance/"], "'cairn admin layout' adds and drains drives."),
        (["export-"], "'cairn backup' saves buckets with their settings. Secret keys are never exported."),
        (["import-"], "'cairn admin import' reads MinIO's exports."),
        (["healthinfo", "inspect-data", "profil"], "See 'cairn admin doctor' and 'cairn admin support-bundle'."),
        (["speedtest"], "'cairn bench' measures the performance of a store, and 'cairn admin network' that of its links."),
        (["metrics", "storageinfo"], "'cairn admin status' shows drives and background work."),
        (["update"], "Install the new binary, then run 'cairn admin restart'."),
    ];

    /// <param name="path">Behind the version.</param>
    public static string Describe(string path) =>
        $"Cairn does not support MinIO's admin operation '{LiveText.Cut(path, MaxPath)}'. "
        + (Rows.FirstOrDefault(row => row.Words.Any(word => path.Contains(word, StringComparison.Ordinal))).Instead
            ?? "See 'cairn admin --help' for the available commands.");
}
