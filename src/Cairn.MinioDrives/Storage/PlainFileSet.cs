using System.Text;
using System.Text.Json;
using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Memory;
using Cairn.Provisioning.Files;

namespace Cairn.MinioDrives.Storage;

/// <summary>Reads a drive in the mode "fs", which MinIO had until 2022. Each file and each empty folder is an object.</summary>
internal sealed class PlainFileSet(Drive drive) : DriveSet([drive], 1)
{
    /// <summary>The ETag that MinIO shows for a file that was put on the drive directly.</summary>
    public const string UnknownETag = "00000000000000000000000000000000-1";

    private const string EmptyETag = "d41d8cd98f00b204e9800998ecf8427e";
    private const int BlockSize = 256 << 10;

    public override StoredKey Read(string bucket, string key)
    {
        StoredKey result = new(key);
        string path = Path.Join(drive.Root, bucket, key);
        try
        {
            if (key.EndsWith('/') && !DriveFiles.Local.List(path).Any())
            {
                VersionEntry entry = new() { ModifiedNs = ToNanoseconds(Directory.GetLastWriteTimeUtc(path)) };
                entry.Headers["etag"] = EmptyETag;
                entry.Headers["content-type"] = "application/octet-stream";
                result.Versions.Add(new StoredVersion(entry, _ => []));
            }
            else if (DriveFiles.Local.IsFile(path))
            {
                result.Versions.Add(ReadFile(path, Path.Join(drive.Root, drive.SystemFolder, "buckets", bucket, key, "fs.json")));
            }
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            result.Problems.Add(error.Message);
        }

        return result;
    }

    protected override Step[] Plan(FolderEntry entry) =>
        entry.IsFolder ? [new(entry.Name + "/", StepKind.Key), new(entry.Name + "/", StepKind.Folder)] : [new(entry.Name, StepKind.Key)];

    private static StoredVersion ReadFile(string path, string metadataPath)
    {
        // The file is not opened yet, because opening a named pipe would block.
        FileInfo file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
        VersionEntry entry = ReadEntry(file, metadataPath);
        if (entry.GetHeader("content-type") == "")
        {
            // MinIO derives the type from the name, without a character set.
            entry.Headers["content-type"] = ContentTypes.Guess(path).Split(';')[0];
        }

        return new StoredVersion(
            entry, part => ReadBlocks(file, entry.Parts.TakeWhile(other => other != part).Sum(other => other.StoredSize), part.StoredSize));
    }

    private static VersionEntry ReadEntry(FileInfo file, string metadataPath)
    {
        byte[] json = DriveFiles.Local.Find(metadataPath)?.Content ?? [.. "{}"u8];
        try
        {
            return Decoding.Run("Its fs.json", () => ParseEntry(JsonElement.Parse(json), file));
        }
        catch (InvalidDataException error)
        {
            // The file may be compressed or encrypted, so only the user can decide to take it as it is.
            throw new InvalidDataException(
                $"{error.Message} To copy the file without its metadata, delete {metadataPath}.");
        }
    }

    private static VersionEntry ParseEntry(JsonElement json, FileInfo file)
    {
        StoredPart[] parts = [.. json.GetItems("parts").Select(part => new StoredPart(
            part.GetProperty("number").GetInt32(), part.GetProperty("size").GetInt64(), part.Find("actualSize")?.GetInt64() ?? 0))];
        if (parts.Length > 0 && (parts.Any(part => part.StoredSize < 0) || parts.Sum(part => part.StoredSize) != file.Length))
        {
            throw new InvalidDataException($"{file.FullName} does not have the size that MinIO recorded in fs.json.");
        }

        VersionEntry entry = new()
        {
            ModifiedNs = ToNanoseconds(file.LastWriteTimeUtc),
            Parts = parts.Length > 0 ? parts : [new StoredPart(1, file.Length, 0)],
        };
        foreach (JsonProperty field in json.Find("meta")?.EnumerateObject().ToArray() ?? [])
        {
            entry.AddMetadata(field.Name, Encoding.UTF8.GetBytes(field.Value.GetString() ?? ""), isInternal: false);
        }

        entry.Headers.TryAdd("etag", UnknownETag);
        return entry;
    }

    private static IEnumerable<ReadOnlyMemory<byte>> ReadBlocks(FileInfo file, long start, long size)
    {
        using DriveFile handle = DriveFiles.Local.Open(file.FullName, file.LastWriteTimeUtc);
        using PooledBuffer<byte> buffer = BufferPool.Rent((int)Math.Min(size, BlockSize));
        for (long offset = 0; offset < size; offset += BlockSize)
        {
            Memory<byte> block = buffer.Memory[..(int)Math.Min(size - offset, BlockSize)];
            handle.Fill(block.Span, start + offset);
            yield return block;
        }
    }

    private static long ToNanoseconds(DateTime time) => (time - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
}
