using System.Buffers.Binary;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Divides an object into equal ranges, and checks them against the CRC-64 that Cairn and AWS store by default.</summary>
/// <remarks>Purpose: a CRC is much cheaper than MD5, and the CRCs of any ranges can be combined.</remarks>
internal sealed class CrcRanges(PartDownload first, ulong expected, int count) : ObjectParts(first, count)
{
    /// <summary>A smaller object is not worth the additional request for its checksum.</summary>
    public const int MinRangeBytes = 8 << 20;

    /// <summary>Enough ranges to keep all connections busy until shortly before the end.</summary>
    private const int MaxRanges = 32;

    private readonly Crc64Nvme[] _checksums = new Crc64Nvme[count];

    public override bool HasChecksum => true;

    /// <returns>Null if the object has no such checksum.</returns>
    public static async Task<ObjectParts?> TryOpenAsync(S3Location location, string key, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        using S3Object head = await location.Client.StatObjectAsync(location.Bucket, key, limit.Token);
        byte[] digest = new byte[Crc64Nvme.DigestSize];
        long size = head.Description.Length;
        if (!Convert.TryFromBase64String(head.FindHeader("x-amz-checksum-crc64nvme") ?? "", digest, out int length)
            || length < digest.Length || size < MinRangeBytes || head.FindHeader("x-amz-checksum-type") != "FULL_OBJECT")
        {
            return null;
        }

        long rangeBytes = (((size - 1) / MaxRanges / MinRangeBytes) + 1) * MinRangeBytes;
        PartDownload first = await PartDownload.OpenRangeAsync(location, key, head.Description.ETag, (0, rangeBytes), cancellationToken);
        return new CrcRanges(first, BinaryPrimitives.ReadUInt64BigEndian(digest), (int)((size - 1) / rangeBytes) + 1);
    }

    public override async Task<PartDownload?> OpenAsync(int index, CancellationToken cancellationToken) =>
        await PartDownload.OpenRangeAsync(First.Location, First.Key, First.ETag, GetRange(index), cancellationToken);

    public override ValueTask AddAsync(int index, ReadOnlyMemory<byte> bytes, bool isLast)
    {
        _checksums[index].Append(bytes.Span);
        return ValueTask.CompletedTask;
    }

    public override void Verify()
    {
        ulong total = _checksums[0].Value;
        for (int index = 1; index < Count; index++)
        {
            total = Crc64Nvme.Combine(total, _checksums[index].Value, GetRange(index).Length);
        }

        if (total != expected)
        {
            throw new InvalidDataException("the content does not match its CRC-64 checksum; use --no-verify to download it anyway");
        }
    }

    private (long Offset, long Length) GetRange(int index) =>
        (index * First.Length, Math.Min(First.Length, First.ObjectSize - (index * First.Length)));
}
