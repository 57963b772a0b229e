using System.Security.Cryptography;
using Cairn.Drives.Format;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>A file with a secret that the node has generated. Only its owner may read it, and users may edit it.</summary>
/// <remarks>
/// Purpose: its <see cref="CheckedCopy"/> holds the SHA-256 of the secret, so that no further copy of the secret exists.
/// Invariants: a file is corrected only if the node itself wrote that content. Any other content may have been damaged
/// before it got its checksum, or be a user's choice that the user may change by one bit.
/// Failure: the methods throw IOException or UnauthorizedAccessException. A checksum that cannot be changed is no failure,
/// because users may provide the secret in a read-only folder.
/// </remarks>
public static class SecretFile
{
    /// <summary>The search for a flipped bit takes quadratic time. A generated secret has a few hundred bytes.</summary>
    private const int MaxRepairBytes = 1024;

    /// <summary>Follows the hash if the node has only found the content.</summary>
    private const byte FoundMark = (byte)'?';

    /// <summary>Writes or replaces the file and its checksum, and creates the folder if necessary.</summary>
    public static void Put(string path, ReadOnlySpan<byte> content)
    {
        StateFile.Put(path, content, StateFile.OwnerOnly);
        TryPutChecksum(path, isKnownRight: true);
    }

    /// <summary>Creates the file unless it exists. A lock serializes processes that share the folder.</summary>
    /// <returns>False if the file already exists, in which case it is left unchanged.</returns>
    public static bool TryCreate(string path, ReadOnlySpan<byte> content)
    {
        string folder = Path.GetDirectoryName(path)!;
        Directory.CreateDirectory(folder);
        using var turn = LinuxCalls.OpenDirectory(folder);
        LinuxCalls.Lock(turn);
        if (PathStatus.IsEntry(path))
        {
            return false;
        }

        Put(path, content);
        return true;
    }

    /// <summary>Compares the file with its checksum, and corrects it if a single bit has flipped.</summary>
    public static SecretState Check(string path)
    {
        if (StateFile.ReadCopy(path, Path.GetFileName(path)).Checked is not { } checksum)
        {
            return SecretState.Unchecked;
        }

        byte[] content = PathStatus.IsFile(path) ? File.ReadAllBytes(path) : [];
        if (Matches(content, checksum))
        {
            return SecretState.Intact;
        }

        bool mayRepair = checksum.Length == SHA256.HashSizeInBytes && content.Length <= MaxRepairBytes;
        for (int bit = 0; mayRepair && bit < 8 * content.Length; bit++)
        {
            byte mask = (byte)(1 << (bit % 8));
            content[bit / 8] ^= mask;
            if (Matches(content, checksum))
            {
                // Writing in place keeps the checksum, and any link or mount at the path.
                using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                RandomAccess.Write(file, content, fileOffset: 0);
                LinuxCalls.SyncContent(file);
                return SecretState.Repaired;
            }

            content[bit / 8] ^= mask;
        }

        return SecretState.Changed;
    }

    /// <summary>Records the checksum of the content that the file has.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isKnownRight">Whether <see cref="Check"/> may restore this content, or only report a change.</param>
    public static bool TryPutChecksum(string path, bool isKnownRight) => TryChange(() =>
    {
        byte[] hash = SHA256.HashData(File.ReadAllBytes(path));
        StateFile.PutCopy(path, Path.GetFileName(path), isKnownRight ? hash : [.. hash, FoundMark], StateFile.OwnerOnly);
    });

    public static bool TryDeleteChecksum(string path) => TryChange(() => File.Delete(path + CheckedCopy.Suffix));

    private static bool TryChange(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool Matches(byte[] content, byte[] checksum) => checksum.AsSpan().StartsWith(SHA256.HashData(content));
}
