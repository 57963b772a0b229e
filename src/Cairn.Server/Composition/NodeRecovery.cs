using System.Text;
using Cairn.Admin.Calls;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Http.Audit;
using Cairn.Objects.Backups;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Formation;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Server.Options;
using Cairn.StoreBackup;
using Cairn.StoreBackup.Format;
using Cairn.StoreBackup.Restoring;
using Cairn.StoreBackup.Schedule;
using Cairn.TablesApi.Stores;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>Connects the whole-store restore and the backup schedule to a starting node.</summary>
internal sealed partial class NodeRecovery(ServerModel model, RecoveryNode node)
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(250);

    private bool _isChecked;

    /// <summary>Restores the credentials file if the node has no root credential, so that it does not generate a new one.</summary>
    public static async Task RestoreRootAsync(ServerModel model, CancellationToken stop)
    {
        if (model is { Backup.RestoreFrom: { } place, RootCredential: null } && !PathStatus.IsEntry(model.CredentialsFile))
        {
            SavedStore saved = await SavedStore.OpenAsync(place.Open(static _ => { }), model.Backup.RestoreAt, stop);
            StoreManifest manifest = await saved.ReadManifestAsync(stop);
            CredentialsFile.Write(model.CredentialsFile, new RootCredential(manifest.RootUser, manifest.RootPassword), note: "");
        }
    }

    /// <summary>Restores the store if the settings ask for it, and otherwise checks that it is not half restored.</summary>
    /// <exception cref="BackupException">The node must not start.</exception>
    public static async Task<NodeRecovery> OpenAsync(
        ServerModel model,
        RootCredential root,
        StoreFormation formation,
        (string Name, StoreEnvironment Environment, MasterKeyring Keys, AuditLog? Audit) own,
        ILogger logger,
        CancellationToken stop)
    {
        string deployment = formation.Deployment.ToString();
        AuditTrail? trail = own.Audit is null ? null : new(own.Audit, deployment, own.Name, own.Environment.Time);
        NodeRecovery recovery = new(model, new RecoveryNode(formation.Store, deployment, own.Name, own.Environment, logger)
        {
            Root = () => new Credential(root.User, root.Password),
            MasterKeys = own.Keys,
            Audit = (name, target, outcome) =>
                trail?.Record(new AuditedTask(name, target, outcome.Error is null, outcome.SizeBytes, outcome.Ended - outcome.Started)),
        });
        await recovery.RestoreAsync(stop);
        return recovery;
    }

    /// <summary>Starts the backup schedule. A node that had no quorum at startup first repeats the check for a restore.</summary>
    public void Start(ApiParts parts)
    {
        if (_isChecked)
        {
            StartSchedule(parts);
            return;
        }

        node.Store.Jobs.Start("restore-check", async stopping =>
        {
            try
            {
                if (!await RestoreGuard.TryCheckAsync(node.Store.Documents, stopping))
                {
                    return CheckPeriod;
                }

                StartSchedule(parts);
            }
            catch (BackupException unfinished)
            {
                LogProblem(node.Logger, unfinished.Message);
                parts.Serving.RequestRestart();
            }

            return null;
        });
    }

    private async Task RestoreAsync(CancellationToken stop)
    {
        if (model.Backup.RestoreFrom is { } place)
        {
            RestoreRequest request = new(Open(place), place.Location, [.. model.Topology.Nodes.Select(one => one.Name)], InstallKeys)
            {
                Time = model.Backup.RestoreAt,
                IsPartialAllowed = model.Backup.IsPartialRestoreAllowed,
            };
            await new StartupRestore(node, request).RunAsync(stop);
        }

        _isChecked = await RestoreGuard.TryCheckAsync(node.Store.Documents, stop);
    }

    private void StartSchedule(ApiParts parts)
    {
        BackupModel backup = model.Backup;
        if (backup.Target is { } place)
        {
            RecoveryNode running = node with
            {
                Root = () => parts.Credentials.Root,
                Tables = model.S3.TablesBucket is { } bucket ? NodeTables.OpenForReading(node.Store, bucket, node.Environment) : null,
            };
            BackupStatus settings = new(place.Location, parts.Time.GetUtcNow(), backup.Every, backup.Keep, backup.VerifyEvery);
            node.Store.Jobs.Start(BackupWorker.JobName, new BackupWorker(running, Open(place), settings).TakeStepAsync);
        }
        else if (backup.IsTurnedOff)
        {
            node.Store.Jobs.Start(BackupWorker.JobName, stopping => BackupWorker.RemoveStatusAsync(node.Store.Documents, stopping));
        }
    }

    private BucketArchive Open(BackupPlace place) => place.Open(warning => LogProblem(node.Logger, warning));

    /// <summary>Creates the master key file if there is none. Existing keys are never changed, but must include the saved ones.</summary>
    private void InstallKeys(StoreManifest manifest)
    {
        if (manifest.MasterKeys.Length > 0 && model.MasterKey is null && !PathStatus.IsEntry(model.MasterKeyFile))
        {
            string folder = Directory.CreateDirectory(Path.GetDirectoryName(model.MasterKeyFile)!).FullName;
            IEnumerable<string> drives = model.Topology.AsGiven.Select(drive => drive.Path);
            if (!model.IsMasterKeyFileGiven && SecretFolder.FindProblem(folder, drives) is { } problem)
            {
                throw new BackupException($"The master keys need a safe place: {problem}. Choose a file with --master-key-file.");
            }

            SecretFile.TryCreate(model.MasterKeyFile, Encoding.UTF8.GetBytes(manifest.FormatKeyFile()));
        }

        MasterKeyFile source = new(model);
        IEnumerable<MasterKeyDescription> present = source.Look().Keys.Select(key => key.Description);
        if (manifest.ParseMasterKeys().ExceptBy(present, key => key.Description).FirstOrDefault() is { } missing)
        {
            throw new BackupException($"The backup has the {missing}, but {source.Name} does not. Replace that setting with a "
                + "--master-key-file that does not exist yet. The restore then creates the file with the saved keys.");
        }
    }

    [LoggerMessage(8510, LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);
}
