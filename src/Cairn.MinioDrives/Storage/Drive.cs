using System.Text.Json;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Storage;

/// <summary>A drive, as its file format.json describes it.</summary>
internal sealed record Drive(string Root, string SystemFolder, Guid DeploymentId, DriveFiles Files)
{
    public const string MinioFolder = ".minio.sys";
    public const string RustFsFolder = ".rustfs.sys";

    public Guid Id { get; private init; }

    /// <summary>The ids of the drives in each erasure set of this drive's pool. The plain-file mode has no sets.</summary>
    public Guid[][] Sets { get; private init; } = [];

    /// <summary>The index of the drive in its set.</summary>
    public int Position => Sets.Max(set => Array.IndexOf(set, Id));

    /// <summary>Whether MinIO's rebuild of the drive may be incomplete. If so, a missing file means nothing.</summary>
    public bool IsHealing { get; private init; }

    public static Drive Read(string root, DriveFiles files)
    {
        // A drive that RustFS took over from MinIO has both folders, and only that of RustFS is current.
        string system = files.IsFile(Path.Join(root, RustFsFolder, "format.json")) ? RustFsFolder : MinioFolder;
        byte[] content = files.Find(Path.Join(root, system, "format.json"))?.Content
            ?? throw new InvalidDataException($"It has no file {system}/format.json.");
        return Decoding.Run($"The file {system}/format.json", () =>
        {
            JsonElement format = JsonElement.Parse(content);
            Drive drive = new(root, system, format.Find("id")?.GetGuid() ?? Guid.Empty, files);
            return (format.GetText("version"), format.GetText("format"), format.Find("xl")?.GetText("version")) switch
            {
                ("1", "fs", _) when files == DriveFiles.Local => drive,
                ("1", "xl" or "xl-single", "3") => drive.WithSets(format.GetProperty("xl")),
                _ => throw new InvalidDataException("Cairn does not know the format of this drive. Migrate from a running server."),
            };
        });
    }

    private Drive WithSets(JsonElement layout)
    {
        Guid id = layout.GetProperty("this").GetGuid();
        Guid[][] sets = [.. layout.GetItems("sets").Select(set => set.EnumerateArray().Select(member => member.GetGuid()).ToArray())];
        return sets.Sum(set => set.Count(id)) == 1 && sets.All(set => set.Length is > 0 and <= ErasureScheme.MaxShards)
            ? this with { Id = id, Sets = sets, IsHealing = !IsHealed() }
            : throw new FormatException();
    }

    private bool IsHealed()
    {
        try
        {
            string path = Path.Join(Root, SystemFolder, "buckets", HealingTracker.FileName);
            return Files.Find(path) is not { } tracker || HealingTracker.IsComplete(tracker.Content);
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            // The shards on the drive have their own hashes, so they are still usable.
            return false;
        }
    }
}
