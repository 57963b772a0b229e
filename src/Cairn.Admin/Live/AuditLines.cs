using System.Buffers.Binary;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Admin.Live;

/// <summary>Reads the lines of audit files from the last to the first, while records are appended and files rotated.</summary>
internal static class AuditLines
{
    private const int ChunkBytes = 256 << 10;

    /// <summary>Above the longest record, which names a thousand deleted keys. A longer line is read in pieces, as damage.</summary>
    private const int MaxLineBytes = 8 << 20;

    /// <summary>The start of a record with its time and request id.</summary>
    private const int NamingBytes = 512;

    /// <param name="paths">The newest file first.</param>
    /// <param name="from">Null begins at the end of the newest file. If its file was deleted, there are no lines.</param>
    /// <returns>Each line with the position behind it; a line is valid until the next one is read.</returns>
    public static IEnumerable<(ReadOnlyMemory<byte> Line, AuditPosition End)> Read(IEnumerable<string> paths, AuditPosition? from)
    {
        HashSet<ulong> seen = [];
        foreach (string path in paths)
        {
            using SafeFileHandle? file = TryOpen(path);
            ulong name = file is null ? 0 : ComputeName(file);
            // A file that was rotated after it was read comes again under its new path.
            if (file is null || !seen.Add(name) || (from is { } wanted && wanted.File != name))
            {
                continue;
            }

            long end = Math.Clamp(from?.Offset ?? long.MaxValue, 0, RandomAccess.GetLength(file));
            from = null;
            foreach ((ReadOnlyMemory<byte> line, long offset) in Read(file, end))
            {
                yield return (line, new AuditPosition(name, offset));
            }
        }
    }

    private static IEnumerable<(ReadOnlyMemory<byte> Line, long End)> Read(SafeFileHandle file, long end)
    {
        byte[] buffer = new byte[ChunkBytes];
        while (end > 0)
        {
            long start = Math.Max(0, end - buffer.Length);
            int size = (int)(end - start);
            if (RandomAccess.Read(file, buffer.AsSpan(0, size), start) < size)
            {
                // Another program has truncated the file.
                yield break;
            }

            int rest = size;
            while (rest > 0)
            {
                int begin = buffer.AsSpan(0, rest - 1).LastIndexOf((byte)'\n') + 1;
                if (begin == 0 && start > 0 && rest < MaxLineBytes)
                {
                    break;
                }

                yield return (buffer.AsMemory(begin..rest), start + rest);
                rest = begin;
            }

            buffer = rest == size ? new byte[buffer.Length * 2] : buffer;
            end = start + rest;
        }
    }

    private static ulong ComputeName(SafeFileHandle file)
    {
        Span<byte> head = stackalloc byte[NamingBytes];
        head = head[..RandomAccess.Read(file, head, 0)];
        int end = head.IndexOf((byte)'\n');
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(end < 0 ? head : head[..end])) | 1;
    }

    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
