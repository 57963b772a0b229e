using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets.Settings;

namespace Cairn.S3.Settings;

/// <summary>The setting that says how many bytes a bucket may hold; 0 stands for no quota.</summary>
public static class BucketQuota
{
    private const string Name = "quota";

    /// <exception cref="S3Exception">A newer release wrote it.</exception>
    public static long Read(BucketSettings settings) =>
        long.TryParse(settings.Find(Name) ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
            ? bytes
            : throw new S3Exception(S3Error.InvalidArgument.Because("The quota must be a number of bytes."));

    public static BucketSettings With(BucketSettings settings, long bytes) =>
        settings.With(Name, bytes == 0 ? null : bytes.ToString(CultureInfo.InvariantCulture));
}
