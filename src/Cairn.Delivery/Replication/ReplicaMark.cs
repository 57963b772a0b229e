using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Client.S3;
using Cairn.Objects.Versions;

namespace Cairn.Delivery.Replication;

/// <summary>The metadata by which a copy says which version it is.</summary>
/// <remarks>
/// Purpose: any S3 server keeps metadata. So the target itself tells what it has, a repeat sends nothing, and a store that gets a
/// copy does not send it on.
/// </remarks>
/// <param name="Place">A digest of the bucket and key of the copy. Copied elsewhere, it is an object like any other.</param>
/// <param name="Source">A digest of the bucket and key that it came from.</param>
/// <param name="Stamp">Rises with the versions of a key.</param>
/// <param name="Content">A digest of ETag and headers.</param>
/// <param name="ETag">What the target must say of it; empty for a copy in parts.</param>
public sealed record ReplicaMark(string Place, string Source, string Stamp, string Content, string ETag)
{
    public const string Header = ReplicaHeaders.Mark;

    /// <inheritdoc cref="ReplicaHeaders.Probe"/>
    public const string ProbeHeader = ReplicaHeaders.Probe;

    /// <inheritdoc cref="ReplicaHeaders.Shared"/>
    public const string SharedHeader = ReplicaHeaders.Shared;

    public const string KindHeader = ReplicaHeaders.Kind;

    public const string Delivery = ReplicaHeaders.Delivery;

    public const string Name = "cairn-replica";

    /// <summary>Three digests, a stamp and an ETag, with room to spare.</summary>
    public const int MaxLength = 192;

    private const int TimeDigits = 12;

    /// <summary>The same for equal copies.</summary>
    public ulong Id => Convert.ToUInt64(Digest($"{Place}{Source}{Stamp}{Content}"), 16);

    /// <summary>The birth of the version that was copied, or null if the stamp is malformed.</summary>
    public DateTimeOffset? Birth =>
        Stamp.Length >= TimeDigits
        && long.TryParse(Stamp.AsSpan(0, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long ms)
        && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;

    public static ReplicaMark Of(RemoteTarget target, ReplicationRule rule, ObjectDescription version) => new(
        Digest($"{target.TargetBucket}/{rule.KeyAtTarget(version.Key)}"),
        SourceOf(target, version.Key),
        StampOf(version),
        Digest(version.ETag + string.Concat(rule.Describe(version).Select(header => $"\n{header.Key}:{header.Value}"))),
        "");

    public static ReplicaMark? Parse(string? text) =>
        text?.Split('.') is [var place, var source, var stamp, var content, var tag] ? new(place, source, stamp, content, tag) : null;

    public static string SourceOf(RemoteTarget target, string key) => Digest($"{target.BucketId}/{key}");

    public static string StampOf(ObjectDescription version) =>
        $"{version.Birth.Time.ToUnixTimeMilliseconds():x12}{(version.Version.IsNull ? "" : version.Version)}";

    /// <summary>Whether rules have brought a version here, also by way of a store that hands over versions as they are.</summary>
    public static bool IsReplica(string bucket, ObjectDescription version)
    {
        if (version.HasCopiedMark
            || FindText(version.Metadata) is not { } text
            || Find(version.Metadata, VersionOrigin.MigrationMark) is not null)
        {
            return false;
        }

        // Release 0.4.0 did not record copied marks, so its edited objects show only by their ETags, unless they are encrypted.
        return version.Origin is not null || (Parse(text) is { } mark && mark.Place == Digest($"{bucket}/{version.Key}")
            && (mark.ETag.Length == 0 || version.Encryption is not null || mark.ETag == version.ETag));
    }

    /// <summary>Returns the mark in the metadata of a version, or null.</summary>
    public static string? FindText(IReadOnlyList<KeyValuePair<string, string>> metadata) => Find(metadata, Header);

    public static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

    public bool IsAfter(string stamp) => string.CompareOrdinal(Stamp, stamp) > 0;

    public override string ToString() => $"{Place}.{Source}.{Stamp}.{Content}.{ETag}";

    private static string? Find(IReadOnlyList<KeyValuePair<string, string>> metadata, string name)
    {
        // Every GET asks, and an enumerator would be allocated.
        for (int index = 0; index < metadata.Count; index++)
        {
            if (metadata[index].Key == name)
            {
                return metadata[index].Value;
            }
        }

        return null;
    }
}
