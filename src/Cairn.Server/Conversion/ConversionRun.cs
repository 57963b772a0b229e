using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cairn.Backup.Files;
using Cairn.Cli.Output;
using Cairn.Client.S3;
using Cairn.Cluster.Transport;
using Cairn.Drives.Mounting;
using Cairn.Http.Calls;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.MinioDrives;
using Cairn.MinioDrives.Storage;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion;

/// <summary>Copies MinIO's data into a store that refuses clients, compares it, and writes the report.</summary>
/// <remarks>
/// Invariant: the store holds only copies, because its nodes have no clients, tables, sites or lifecycle job.
/// Failure: another run skips what is already copied.
/// </remarks>
internal sealed class ConversionRun(ServerModel model, RootCredential credential, DriveRoot first, ILoggerFactory logs)
{
    public const string Reason = "The node is converting MinIO's drives.";

    /// <summary>The digest of the inputs covers the root password, so it must be slow to guess.</summary>
    private const int DigestRounds = 100_000;

    private readonly ILogger _logger = logs.CreateLogger("Cairn.Server");

    /// <summary>The name of this node, if it is part of a cluster.</summary>
    public string? ReportNode { private get; init; }

    private string ReportPath => Path.Join(first.Folder, "report.txt");

    /// <summary>Logs a status, and shows it to the clients of the node if that is running.</summary>
    public static void Show(Node? node, string status, ILogger logger)
    {
        node?.Parts.Serving.Startup = new StartupState(status, RefusesClients: true);
        ConversionLog.Status(logger, status);
    }

    /// <summary>Computes a digest of the secrets, the parity and further inputs.</summary>
    public string ComputeDigest(string inputs) => Convert.ToHexStringLower(Rfc2898DeriveBytes.Pbkdf2(
        $"{credential.User}\n{credential.Password}\n{ReadKmsKey()}",
        Encoding.UTF8.GetBytes($"{model.StandardParity}\n{model.ReducedParity}\n{inputs}"),
        DigestRounds,
        HashAlgorithmName.SHA256,
        SHA256.HashSizeInBytes));

    public MinioDriveSource OpenSource(IReadOnlyList<string> drives, DriveFiles? files)
    {
        MinioSecrets secrets = new() { KmsSecretKey = ReadKmsKey(), RootUser = credential.User, RootPassword = credential.Password };
        var source = MinioDriveSource.Open(drives, secrets, files);
        foreach (string warning in source.Warnings.Select(SafeText.Of))
        {
            ConversionLog.Warning(_logger, warning);
        }

        return source;
    }

    public Task<Node> StartNodeAsync(INodeService? service, CancellationToken stop)
    {
        ServerModel closed = model with
        {
            ClosedReason = Reason, Tables = null, Site = null, Init = null, WebsiteAddress = null, Backup = new(),
            AutoDrainAfter = TimeSpan.Zero, ConversionService = service,
        };
        return Node.StartAsync(closed, credential, logs, stop);
    }

    /// <summary>Copies and compares. Unless a check of the free space is given, only this node's is checked.</summary>
    public async Task<MigrationReport> MigrateAsync(
        MinioDriveSource source, Node node, bool allowsPartial, Action<MigrationPlan>? checkSpace, CancellationToken stop)
    {
        MigrationOptions options = new()
        {
            // The removal of MinIO's files relies on this comparison.
            ComparesContent = true,
            OverwritesSettings = true,
            IsConversion = true,
            ConversionRemedy = allowsPartial ? "" : $"To continue anyway, set {Variable}=partial.",
            Rules = allowsPartial ? RuleActivation.Always : RuleActivation.Auto,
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
                source, node.OwnApi.Options, options, new ConversionObserver(node, findings, _logger, checkSpace), stop);
            await findings.WriteLineAsync(Summarize(report));
            await file.FlushAsync(CancellationToken.None);
            DiskSync.SyncFile(file.SafeFileHandle);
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

    /// <summary>Returns the finished record for a report that allows the store to serve clients.</summary>
    /// <exception cref="IncompleteConversionException">Something was left out, and the operator has not accepted that.</exception>
    public ConversionRecord Conclude(MigrationReport report, bool allowsPartial)
    {
        string place = ReportNode is null ? ReportPath : $"{ReportPath} on {ReportNode}";
        if (!report.IsComplete && !allowsPartial)
        {
            throw new IncompleteConversionException(
                $"The conversion is incomplete, so the node does not serve clients. {Summarize(report)} The problems are listed in "
                + $"{place}. Fix them and start again, or set {Variable}=partial {(ReportNode is null ? "" : "on every node ")}to serve "
                + "without those items. If a policy is among them, users may then have more permissions than in MinIO. "
                + "MinIO's files are unchanged.");
        }

        ConversionLog.Status(_logger, $"The comparison has ended. {Summarize(report)}");
        return new ConversionRecord
        {
            Version = ConversionRecord.CurrentVersion,
            Finished = DateTimeOffset.UtcNow,
            IsComplete = report.IsComplete,
            ReportPath = place,
        };
    }

    private static string Summarize(MigrationReport report) =>
        $"Verified versions: {report.EqualVersions:N0}. Replaced version IDs: {report.ReplacedIds:N0}. "
        + $"Problems with objects: {report.ObjectProblems:N0}. Problems with settings or identities: {report.SettingProblems:N0}.";

    private string? ReadKmsKey() => model.MasterKeyText ?? (model.IsMasterKeyFileGiven
        ? File.ReadLines(model.MasterKeyFile).Select(line => line.Trim()).FirstOrDefault(line => line is [not '#', ..])
        : null);
}
