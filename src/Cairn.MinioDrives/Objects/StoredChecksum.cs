using Cairn.MinioCiphers;
using Cairn.Primitives.Codecs;

namespace Cairn.MinioDrives.Objects;

/// <summary>Decodes the S3 checksum that MinIO stores: flags, the digest and, for a multipart upload, the number of parts.</summary>
internal static class StoredChecksum
{
    private const int MultipartFlag = 64;
    private const int FullObjectFlag = 512;

    private static readonly (int Flag, string Name, int Size)[] Algorithms =
        [(2, "sha256", 32), (4, "sha1", 20), (8, "crc32", 4), (16, "crc32c", 4), (256, "crc64nvme", 8)];

    public static void AddHeader(ReadOnlySpan<byte> stored, Dictionary<string, string> headers)
    {
        // An unencrypted copy of an encrypted object keeps the sealed checksum, which nobody can read.
        if (stored is [] or [Dare.Version, ..])
        {
            return;
        }

        ByteReader reader = new(stored, reason => new InvalidDataException($"The object's checksum cannot be read: {reason}."));
        int flags = reader.Number32();
        (int flag, string name, int size) = Array.Find(Algorithms, algorithm => (flags & algorithm.Flag) != 0);
        if (flag == 0)
        {
            reader.Fail("its algorithm is unknown");
        }

        // MinIO shows no checksum if only the flags are stored.
        if (!reader.IsAtEnd)
        {
            string digest = Convert.ToBase64String(reader.Raw(size));
            bool isComposite = (flags & (MultipartFlag | FullObjectFlag)) == MultipartFlag && name != "crc64nvme";
            headers[$"x-amz-checksum-{name}"] = isComposite ? $"{digest}-{reader.Number32()}" : digest;
            headers["x-amz-checksum-type"] = isComposite ? "COMPOSITE" : "FULL_OBJECT";
        }
    }
}
