using System.Text;

namespace Cairn.Drives.Os;

/// <summary>The location of a drive's write-ahead log, as stored in the file wal-location.</summary>
/// <param name="Folder">The absolute path of the log's folder.</param>
/// <param name="Token">The token in the folder's marker file. Null if the record is from an earlier release, which had
/// no tokens.</param>
/// <param name="MountPoint">The mount point of the folder's file system. Null for the root or if unknown.</param>
internal sealed record WalPlace(string Folder, string? Token, string? MountPoint)
{
    public const string FileName = "wal-location";

    public byte[] Encode() => Encoding.UTF8.GetBytes($"{Folder}\n{Token}\n{MountPoint}");

    /// <returns>Null if the log is stored with the index.</returns>
    public static WalPlace? Decode(byte[]? document)
    {
        if (document is null or { Length: 0 })
        {
            return null;
        }

        string[] lines = Encoding.UTF8.GetString(document).Split('\n');
        return lines is [var folder, var token, var mountPoint]
            ? new WalPlace(folder, token, mountPoint.Length == 0 ? null : mountPoint)
            : new WalPlace(lines[0], null, null);
    }
}
