using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.MinioDrives;
using Cairn.Server.Composition;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion;

/// <summary>The drives of this node during a conversion: the fingerprints of MinIO's files, and the records.</summary>
/// <param name="roots">The drives as they were when the node started.</param>
/// <param name="logger">Receives a warning when a copy is discarded.</param>
internal sealed class ConvertingDrives(DriveRoot[] roots, ILogger logger)
{
    private Func<DriveRoot, IEnumerable<string>> _listFolders = _ => [];
    private SortedDictionary<string, string>[] _folders = [];

    public IReadOnlyList<DriveRoot> Roots => roots;

    /// <summary>The drive that holds the report.</summary>
    public DriveRoot First => Array.Find(roots, root => root.HasMinio) ?? roots[0];

    /// <summary>The result of <see cref="ScanAsync"/> as a text.</summary>
    public string Fingerprints => Describe(_folders);

    public bool HasCopy => roots.Any(root => PathStatus.IsFolder(root.DrivePath));

    /// <summary>Throws if MinIO is running, or if a drive without MinIO's files cannot become a drive of Cairn.</summary>
    public void Check()
    {
        MinioProcess.ThrowIfRunning(roots);
        DriveProbe[] probes = [.. roots.Select(root => DriveProber.Probe(root.DrivePath))];
        foreach ((DriveRoot root, DriveProbe probe) in roots.Zip(probes).Where(pair => !pair.First.HasMinio))
        {
            // A drive in a folder that should be a mount point would fill the file system below it.
            bool lacksMount = !probe.IsMountPoint && probes.Any(other => other.IsMountPoint);
            if ((lacksMount ? "nothing is mounted there; mount MinIO's drive or an empty replacement" : probe.Problem) is { } problem)
            {
                throw new NodeStartException($"The drive at {root.Location} cannot be used: {problem}.");
            }
        }
    }

    /// <summary>Takes the fingerprints of the system folders and of the listed top folders.</summary>
    public async Task ScanAsync(Func<DriveRoot, IEnumerable<string>> listFolders, CancellationToken stop)
    {
        _listFolders = listFolders;
        _folders = await ReadFingerprintsAsync(stop);
    }

    public async Task ThrowIfChangedAsync(CancellationToken stop)
    {
        if (Describe(await ReadFingerprintsAsync(stop)) != Fingerprints
            || roots.Any(root => root.HasMinio && MinioFiles.ReadLastActivity(root.Location) != root.LastActivity))
        {
            throw new NodeStartException(
                "MinIO's files changed during the conversion, so MinIO is probably still running. Stop it, and start Cairn again.");
        }
    }

    /// <summary>Deletes any unfinished copy, and writes the record of a new attempt.</summary>
    /// <remarks>A resumed copy would keep the users and buckets that were deleted from MinIO, and anything with a wrong key.</remarks>
    public void BeginAttempt(ConversionRecord record)
    {
        if (HasCopy)
        {
            ConversionLog.Warning(
                logger, "MinIO's files, the drives, the keys or the parity have changed, so the unfinished conversion starts over.");

            // No inputs match these records, so a partly deleted copy is never resumed.
            WriteScan(record with { Inputs = null, Attempt = null });
            foreach (string path in roots.Select(root => root.DrivePath).Where(PathStatus.IsFolder))
            {
                OwnEntries.Delete(path);
            }
        }

        WriteScan(record);
    }

    /// <summary>Writes the finished record of a single node, whose scan covered exactly the converted buckets.</summary>
    public void Finish(ConversionRecord result) => WriteScan(result with { Store = FindStore() });

    /// <summary>Writes the result of a cluster. The fingerprints come from the records, which outlive a restart.</summary>
    public async Task AcceptAsync(ConversionRecord result)
    {
        foreach (DriveRoot root in await Task.WhenAll(roots.Select(root => DriveRoot.ReadAsync(root.Location))))
        {
            if (root.Problem is not null)
            {
                throw new NodeStartException(root.Problem);
            }

            if (root.HasMinio || root.HasFolder)
            {
                ConversionRecord record = result.ContinueFrom(root.Record) with { LastActivity = root.Record?.LastActivity ?? default };
                root.Write(record with { Store = FindStore() });
            }
        }
    }

    private static string Describe(SortedDictionary<string, string>[] folders) =>
        string.Join('\n', folders.Select(drive => string.Concat(drive)));

    // The reader skips a drive that it cannot identify. Its folders may hold unrelated data, so they must never be removed.
    private static bool IsReadable(DriveRoot root)
    {
        try
        {
            _ = MinioDriveSource.Open([root.Location], new MinioSecrets());
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private Task<SortedDictionary<string, string>[]> ReadFingerprintsAsync(CancellationToken stop) =>
        Task.WhenAll(roots.Select(root => Task.Run(() => MinioFiles.ReadFingerprints(root.Location, _listFolders(root), stop), stop)));

    private string? FindStore() =>
        roots.Select(root => DriveProber.Probe(root.DrivePath).Format?.Deployment.ToString()).OfType<string>().FirstOrDefault();

    private void WriteScan(ConversionRecord record)
    {
        foreach ((DriveRoot root, SortedDictionary<string, string> folders) in roots.Zip(_folders))
        {
            root.Write(record with { Folders = IsReadable(root) ? folders : null, LastActivity = root.LastActivity });
        }
    }
}
