using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cairn.Cli.Output;
using Cairn.Client.S3;
using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.MinioDrives;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion;

/// <summary>Converts MinIO's drives, or resumes an unfinished conversion.</summary>
/// <remarks>
/// Steps: (1) take the fingerprints of MinIO's files; (2) discard an unfinished copy that was made from other files or secrets;
/// (3) copy and compare on a node that refuses clients; (4) check that MinIO's files are still the same; (5) finish the records.
/// Invariant: until step 5, the nested drives hold only copies, because that node has no clients, tables, sites or lifecycle job.
/// Failure: the next start resumes after any interruption.
/// </remarks>
internal sealed class ConversionRun(ServerModel model, RootCredential credential, DriveRoot[] roots, ILoggerFactory logs)
{
    public const string Reason = "The node is converting MinIO's drives.";

    /// <summary>The digest of the inputs covers the root password, so it must be slow to guess.</summary>
    private const int DigestRounds = 100_000;

    private readonly ILogger _logger = logs.CreateLogger("Cairn.Server");
    private readonly DriveRoot _first = roots.First(root => root.HasMinio);

    private string ReportPath => Path.Join(_first.Folder, "report.txt");

    public async Task RunAsync(CancellationToken stop)
    {
        MinioProcess.ThrowIfRunning(roots);
        CheckDrives();
        MinioSecrets secrets = new() { KmsSecretKey = ReadKmsKey(), RootUser = credential.User, RootPassword = credential.Password };
        var source = MinioDriveSource.Open([.. roots.Select(root => root.Location)], secrets);
        foreach (string warning in source.Warnings.Select(SafeText.Of))
        {
            ConversionLog.Warning(_logger, warning);
        }

        NestedDrive.EnsureFolder(_first.Location);
        await using FileStream exclusion = new(Path.Join(_first.Folder, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        DriveRoot locked = await DriveRoot.ReadAsync(_first.Location);
        if (locked.Problem is not null || locked.Record?.Finished is not null || locked.Record?.Inputs != _first.Record?.Inputs)
        {
            throw new NodeStartException(locked.Problem ?? $"Another node is using {_first.Location}. Run only one node on these drives.");
        }

        ConversionLog.Status(_logger, $"{Reason} It first scans MinIO's files.");
        SortedDictionary<string, string>[] folders = await ReadFingerprintsAsync(source, stop); // (1)
        Begin(ComputeInputs(folders, secrets), folders); // (2)
        MigrationReport report = await MigrateAsync(source, stop); // (3)
        if (Describe(await ReadFingerprintsAsync(source, stop)) != Describe(folders) // (4)
            || roots.Any(root => root.HasMinio && MinioFiles.ReadLastActivity(root.Location) != root.LastActivity))
        {
            throw new NodeStartException(
                "MinIO's files changed during the conversion, so MinIO is probably still running. Stop it, and start Cairn again.");
        }

        Finish(report, folders); // (5)
    }

    private void CheckDrives()
    {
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

    private string? ReadKmsKey() => model.MasterKeyText ?? (model.IsMasterKeyFileGiven
        ? File.ReadLines(model.MasterKeyFile).Select(line => line.Trim()).FirstOrDefault(line => line is [not '#', ..])
        : null);

    private Task<SortedDictionary<string, string>[]> ReadFingerprintsAsync(MinioDriveSource source, CancellationToken stop) =>
        Task.WhenAll(roots.Select(root => Task.Run(() => MinioFiles.ReadFingerprints(root.Location, source.BucketFolders, stop), stop)));

    private static string Describe(SortedDictionary<string, string>[] folders) =>
        string.Join('\n', folders.Select(drive => string.Concat(drive)));

    private string ComputeInputs(SortedDictionary<string, string>[] folders, MinioSecrets secrets) =>
        Convert.ToHexStringLower(Rfc2898DeriveBytes.Pbkdf2(
            $"{secrets.RootUser}\n{secrets.RootPassword}\n{secrets.KmsSecretKey}",
            Encoding.UTF8.GetBytes($"{model.StandardParity}\n{model.ReducedParity}\n{Describe(folders)}"),
            DigestRounds,
            HashAlgorithmName.SHA256,
            SHA256.HashSizeInBytes));

    // A resumed copy would keep the users and buckets that were deleted from MinIO, and anything that was encrypted with a wrong key.
    private void Begin(string inputs, SortedDictionary<string, string>[] folders)
    {
        if (roots.All(root => !root.HasMinio || root.Record?.Inputs == inputs))
        {
            return;
        }

        string[] stale = [.. roots.Select(root => root.DrivePath).Where(PathStatus.IsFolder)];
        if (stale.Length > 0)
        {
            ConversionLog.Warning(_logger, "MinIO's files, the keys or the parity have changed, so the unfinished conversion starts over.");

            // No inputs match these records, so a partly deleted copy is never resumed.
            WriteUnfinished(inputs: null, folders);
            Array.ForEach(stale, path => Directory.Delete(path, recursive: true));
        }

        WriteUnfinished(inputs, folders);
    }

    private void WriteUnfinished(string? inputs, SortedDictionary<string, string>[] folders)
    {
        foreach ((int index, DriveRoot root) in roots.Index().Where(pair => pair.Item.HasMinio || pair.Item.HasFolder))
        {
            ConversionRecord record = new() { Version = ConversionRecord.CurrentVersion, Finished = null, Inputs = inputs };
            root.Write(record with { Folders = IsReadable(root) ? folders[index] : null });
        }
    }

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

    private async Task<MigrationReport> MigrateAsync(MinioDriveSource source, CancellationToken stop)
    {
        ServerModel closed = model with
        {
            ClosedReason = Reason, Tables = null, Site = null, Init = null, WebsiteAddress = null, Backup = new(),
        };
        await using Node node = await Node.StartAsync(closed, credential, logs, stop);
        MigrationOptions options = new()
        {
            // The removal of MinIO's files relies on this comparison.
            ComparesContent = true,
            OverwritesSettings = true,
            IsConversion = true,
            ConversionRemedy = model.Conversion == ConversionMode.Partial
                ? ""
                : $"To continue anyway, set {Variable}=partial.",
            Rules = model.Conversion == ConversionMode.Partial ? RuleActivation.Always : RuleActivation.Auto,
        };
        try
        {
            // What was adapted is reported only when it is copied, so a resumed conversion keeps the earlier findings.
            await using FileStream file = new(
                ReportPath,
                new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, UnixCreateMode = StateFile.OwnerOnly });
            await using StreamWriter findings = new(file) { AutoFlush = true };
            await findings.WriteLineAsync($"Attempt started at {DateTimeOffset.UtcNow:u}. Only the problems of the last attempt apply.");
            MigrationReport report = await Migrator.RunAsync(
                source, node.OwnApi.Options, options, new ConversionObserver(node, findings, _logger), stop);
            await findings.WriteLineAsync(Summarize(report));
            file.Flush(flushToDisk: true);
            return report;
        }
        catch (IOException failure)
        {
            stop.ThrowIfCancellationRequested();
            string cause = failure.InnerException is S3Exception { Status: HttpStatusCode.InsufficientStorage }
                ? "A drive is full. Add free space to it."
                : SafeText.Of(failure.Message);
            throw new IOException($"{cause} MinIO's files are unchanged. The conversion resumes at the next start.", failure);
        }
    }

    private static string Summarize(MigrationReport report) =>
        $"Verified versions: {report.EqualVersions:N0}. Replaced version IDs: {report.ReplacedIds:N0}. "
        + $"Problems with objects: {report.ObjectProblems:N0}. Problems with settings or identities: {report.SettingProblems:N0}.";

    private void Finish(MigrationReport report, SortedDictionary<string, string>[] folders)
    {
        if (!report.IsComplete && model.Conversion != ConversionMode.Partial)
        {
            throw new IncompleteConversionException(
                $"The conversion is incomplete, so the node does not serve clients. {Summarize(report)} The problems are listed in "
                + $"{ReportPath}. Fix them and start again, or set {Variable}=partial to serve without those items. "
                + "If a policy is among them, users may then have more permissions than in MinIO. MinIO's files are unchanged.");
        }

        ConversionRecord record = new()
        {
            Version = ConversionRecord.CurrentVersion,
            Finished = DateTimeOffset.UtcNow,
            IsComplete = report.IsComplete,
            Store = roots.Select(root => DriveProber.Probe(root.DrivePath).Format?.Deployment.ToString()).OfType<string>().First(),
            ReportPath = ReportPath,
        };
        foreach ((DriveRoot root, SortedDictionary<string, string> fingerprints) in roots.Zip(folders))
        {
            root.Write(record with { Folders = IsReadable(root) ? fingerprints : null, LastActivity = root.LastActivity });
        }

        string status = $"The conversion has finished, and the node restarts to serve clients. {Summarize(report)} See {ReportPath}.";
        ConversionLog.Status(_logger, status);
    }
}
