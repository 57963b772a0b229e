using System.Text;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Os;

/// <summary>The location of a drive's write-ahead log, as stored in the file wal-location.</summary>
/// <param name="Folder">The absolute path of the log's folder.</param>
/// <param name="Token">The token in the folder's marker file. Null if it is unreadable, or if the record is from an
/// earlier release, which had no tokens.</param>
/// <param name="MountPoint">The mount point of the folder's file system. Null for the root or if unknown.</param>
internal sealed record WalPlace(string Folder, string? Token, string? MountPoint)
{
    public const string FileName = "wal-location";

    private const int TokenDigits = 32;

    public static bool IsToken(string text) => text.Length == TokenDigits && text.All(char.IsAsciiHexDigit);

    public byte[] Encode() => Encoding.UTF8.GetBytes($"{Folder}\n{Token}\n{MountPoint}");

    /// <param name="document">The file's content, which may be damaged.</param>
    /// <param name="owner">The drive, if it is known. Its folder has its ID as the name, so no record leads to another drive's log.</param>
    /// <returns>Null if the log is stored with the index, or if the document names no folder.</returns>
    public static WalPlace? Decode(byte[]? document, DriveId? owner)
    {
        string[] lines = Encoding.UTF8.GetString(document ?? []).Split('\n');
        if (!IsPath(lines[0]))
        {
            return null;
        }

        string name = owner?.ToString() ?? Path.GetFileName(lines[0]);
        string folder = Path.Join(Path.GetDirectoryName(lines[0]) ?? "/", name);
        return lines is [var recorded, var token, var mountPoint]
            ? new WalPlace(folder, recorded == folder && IsToken(token) ? token : null, IsPath(mountPoint) ? mountPoint : null)
            : new WalPlace(folder, null, null);
    }

    private static bool IsPath(string text) => text.StartsWith('/') && !text.Contains('\0', StringComparison.Ordinal);
}
