using System.Text.Json;
using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.MinioDrives;

namespace Cairn.Server.Conversion;

/// <summary>A snapshot of one path from the command line, which may hold MinIO's files, Cairn's folder, or both.</summary>
internal sealed record DriveRoot(string Location)
{
    /// <summary>A disk that has to spin up responds within this time.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether the path itself is a Cairn drive, as in a store that was never converted.</summary>
    public bool IsOrdinaryDrive { get; private init; }

    public bool HasMinio { get; private init; }

    public bool HasFolder { get; private init; }

    /// <summary>The format of the nested drive, or null if there is none or it cannot be read.</summary>
    public DriveFormat? Format { get; private init; }

    public ConversionRecord? Record { get; private init; }

    /// <summary>Whether the record and its checked copy agree.</summary>
    public bool IsRecordIntact { get; private init; }

    public DateTime LastActivity { get; private init; }

    /// <summary>Explains why the snapshot is incomplete. If this is set, a null record does not mean that the drive has none.</summary>
    public string? Problem { get; private init; }

    /// <summary>Whether the drive's store may serve clients.</summary>
    public bool IsConverted => Record is { Finished: not null, IsPending: false };

    public string Folder => NestedDrive.FolderIn(Location);

    public string DrivePath => NestedDrive.PathIn(Location);

    private string RecordPath => Path.Join(Folder, "conversion.json");

    /// <summary>Reads a root, or the root of a nested drive. A device that fails or hangs results in a <see cref="Problem"/>.</summary>
    public static async Task<DriveRoot> ReadAsync(string path)
    {
        DriveRoot root = new(NestedDrive.FindRoot(path) ?? path);
        try
        {
            return await Task.Factory
                .StartNew(() => Read(root), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .WaitAsync(ReadTimeout);
        }
        catch (TimeoutException)
        {
            return root with { Problem = $"The device of {path} is not responding. Check the system log." };
        }
    }

    /// <summary>Replaces the record. It is durable on return.</summary>
    public void Write(ConversionRecord record)
    {
        NestedDrive.EnsureFolder(Location);
        byte[] content = JsonSerializer.SerializeToUtf8Bytes(record, ConversionJson.Default.ConversionRecord);
        StateFile.PutChecked(RecordPath, content, StateFile.OwnerOnly);
    }

    /// <summary>Returns the path of a folder of MinIO that differs from the record, or null if there is none.</summary>
    /// <remarks>A folder that is gone is not a difference. If MinIO deleted it, the system folder has changed too.</remarks>
    public string? FindChangedFolder(CancellationToken cancellationToken) => Record?.Folders?
        .Select(folder => (Path: Path.Join(Location, folder.Key), Fingerprint: folder.Value))
        .Where(folder => PathStatus.IsEntry(folder.Path))
        .FirstOrDefault(folder => !MinioFiles.HasFingerprint(folder.Path, folder.Fingerprint, cancellationToken)).Path;

    private static DriveRoot Read(DriveRoot root)
    {
        try
        {
            root = root with
            {
                IsOrdinaryDrive = DriveProber.Probe(root.Location).Format is not null,
                HasMinio = MinioDriveSource.SystemFolders.Any(name => PathStatus.IsFolder(Path.Join(root.Location, name))),
                HasFolder = PathStatus.IsFolder(root.Folder),
            };
            root = root.HasFolder ? root.ReadRecord() with { Format = DriveProber.Probe(root.DrivePath).Format } : root;
            return root.HasMinio ? root with { LastActivity = MinioFiles.ReadLastActivity(root.Location) } : root;
        }
        catch (JsonException)
        {
            return root with { Problem = $"{root.RecordPath} is damaged or comes from a newer release." };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            string cause = AccessAdvice.Explain(failure).TrimEnd('.');
            return root with { Problem = $"{root.Location} cannot be read ({cause}). Check the device and the permissions." };
        }
    }

    private static ConversionRecord Decode(byte[] json)
    {
        ConversionRecord? record = JsonSerializer.Deserialize(json, ConversionJson.Default.ConversionRecord);
        return record?.Version == ConversionRecord.CurrentVersion && (record.Folders?.Keys.All(MinioFiles.IsTopFolder) ?? true)
            ? record
            : throw new JsonException();
    }

    private static ConversionRecord? TryDecode(byte[]? json)
    {
        try
        {
            return json is null ? null : Decode(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private DriveRoot ReadRecord()
    {
        DocumentCopies copies = StateFile.ReadChecked(RecordPath);
        DriveRoot root = this with { Record = copies.Content is { } json ? Decode(json) : null, IsRecordIntact = copies.IsIntact };

        // An older checked copy must not undo the end of a conversion, because the next one would discard the clients' changes.
        DriveRoot plain = root with { Record = TryDecode(copies.Plain) };
        return plain.IsConverted && !root.IsConverted ? plain : root;
    }
}
