using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>The second file of a document, which repeats its content under a checksum.</summary>
/// <remarks>
/// Purpose: older releases must still read the document itself, so it cannot hold a checksum.
/// Invariants: the copy has the name of the document's temporary file, which every release deletes before it replaces
/// the document. A write by an older release therefore never leaves an outdated copy behind.
/// See: docs/formats/drive.md.
/// </remarks>
/// <param name="Owner">The drive that the document belongs to. It is zero for a file outside the drives.</param>
/// <param name="Content">The content of the document.</param>
internal sealed record CheckedCopy(DriveId Owner, byte[] Content)
{
    public const string Suffix = ".new";

    private const int HashDigits = 64;
    private const int OwnerDigits = 32;

    private static ReadOnlySpan<byte> Magic => "cairn-copy-1 "u8;

    /// <returns>Null unless the bytes are an intact copy of a document with this name.</returns>
    public static CheckedCopy? TryDecode(string name, ReadOnlySpan<byte> bytes)
    {
        int ownerAt = Magic.Length + HashDigits + 1;
        int contentAt = ownerAt + OwnerDigits + 1;
        if (bytes.Length < contentAt
            || !Guid.TryParseExact(Encoding.ASCII.GetString(bytes.Slice(ownerAt, OwnerDigits)), "N", out Guid owner))
        {
            return null;
        }

        CheckedCopy copy = new(new DriveId(owner), bytes[contentAt..].ToArray());
        return bytes.SequenceEqual(copy.Encode(name)) ? copy : null;
    }

    /// <param name="name">The name of the document. The checksum covers it, but the file does not hold it.</param>
    public byte[] Encode(string name)
    {
        byte[] body = [.. Encoding.ASCII.GetBytes($"{Owner}\n"), .. Content];
        byte[] covered = [.. Encoding.UTF8.GetBytes($"{name}\n"), .. body];
        string hash = Convert.ToHexStringLower(SHA256.HashData(covered));
        return [.. Magic, .. Encoding.ASCII.GetBytes($"{hash} "), .. body];
    }
}
