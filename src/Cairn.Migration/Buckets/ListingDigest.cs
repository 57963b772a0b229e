using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Buckets;

/// <summary>
/// A digest of the versions in a bucket. It is a sum, so keys may be added in any order and concurrently.
/// </summary>
internal sealed class ListingDigest
{
    private long _sum;

    public void Add(SourceKey key)
    {
        // A migration cannot delete an outdated null marker, and leaves that to the user before the switch.
        foreach (SourceVersion version in key.Versions.Where(version => !IsNullMarker(version)))
        {
            long seconds = version.Modified.ToUnixTimeSeconds();
            string fields =
                string.Create(CultureInfo.InvariantCulture, $"{key.Key}\0{version.Id}\0{seconds}\0{version.ETag}");
            Interlocked.Add(
                ref _sum, BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(fields))));
        }
    }

    public static bool IsNullMarker(SourceVersion version) =>
        version is { IsDeleteMarker: true, Id: SourceVersion.NullId };

    public override string ToString() => _sum.ToString("x16", CultureInfo.InvariantCulture);
}
