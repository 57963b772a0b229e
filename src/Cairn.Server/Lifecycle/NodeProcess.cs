using System.Diagnostics;
using Cairn.Backup;
using Cairn.Cli;
using Cairn.Cli.Credentials;
using Cairn.Cluster.Security;
using Cairn.Drives.Os;
using Cairn.Objects;
using Cairn.Objects.Formation;
using Cairn.Primitives.SelfChecks;
using Cairn.Server.Composition;
using Cairn.Server.Conversion;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Cairn.Server.Persistence;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Lifecycle;

/// <summary>The life of a node's process, from checked options to an exit code.</summary>
/// <remarks>
/// Steps: (1) kernels, before anything they compute could be stored; (2) the root credential; (3) the node; (4) tell;
/// (5) wait for a signal, or for a restart to be asked for; (6) leave, drain and close.
/// </remarks>
internal static class NodeProcess
{
    /// <returns>Success after an orderly stop, Restart when that was asked for; Unavailable when the node could not start.</returns>
    public static async Task<int> RunAsync(ServerModel model)
    {
        // Not the start of the process, which may have been a shell before.
        long began = Stopwatch.GetTimestamp();
        using var signals = new StopSignals();
        using ILoggerFactory logs = NodeLog.Open(model.LogLevel, model.IsJsonLog);
        model.Ignored.Concat(model.MinioWarnings).ToList().ForEach(sentence => Log.Ignored(logs.CreateLogger("Cairn.Server"), sentence));
        try
        {
            model = await ImageStart.PrepareAsync(model, logs.CreateLogger("Cairn.Server"), signals.Token);
            if (model.AuthoritiesDirectory is { } authorities)
            {
                TrustedAuthorities.Add(authorities);
            }

            Log.KernelsChecked(logs.CreateLogger("Cairn.Server"), KernelSelfCheck.Run()); // (1)
            await ClusterPortOpening.CheckReleasesAsync(model, logs.CreateLogger("Cairn.Server"), signals.Token);
            await PasswordCopy.RestoreAsync(model, logs.CreateLogger("Cairn.Server"));
            await NodeRecovery.RestoreRootAsync(model, signals.Token);
            model = await InPlaceStart.PrepareAsync(model, logs, signals.Token);
            await DriveErasure.RunAsync(model, logs.CreateLogger("Cairn.Server"), signals.Token);
            (RootCredential Credential, bool IsNew) root = ReadRoot(model, logs.CreateLogger("Cairn.Server")); // (2)
            await using Node node = await Node.StartAsync(model, root.Credential, logs, signals.Token); // (3)
            ImageStart.WarnOfRoot(node, logs.CreateLogger("Cairn.Server"));
            if (model.Container is { } mounts)
            {
                VolumeCheck volumes = new(mounts, logs.CreateLogger("Cairn.Server"));
                await volumes.CheckAsync(model, [.. node.Drives.Bays.Select(bay => bay.Name)]);
            }

            string[] addresses = [.. node.Addresses, .. node.Tables?.RestAddresses ?? []];
            using LocalNode? note = model.RootCredential is null ? LocalNode.TryAnnounce(model.CredentialsFile, addresses) : null;
            if (!await node.Startup.TryRunAsync(signals.Token))
            {
                return ExitCodes.Restart;
            }

            ImageStart.FollowFolders(model, node);
            TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
            TextWriter output = model.HasStartSummary || root.IsNew ? Console.Out : TextWriter.Null;
            QuorumStatus quorum = await node.ReadQuorumStatusAsync(signals.Token);
            StartSummary.Write(node, model, root, quorum, elapsed, output); // (4)
            if (model.S3.ReplacesMinio)
            {
                MinioBanner.Write(node.Addresses, quorum, model.IsJsonLog);
            }

            if (root.IsNew)
            {
                CredentialsFile.NoteShown(model.CredentialsFile);
            }

            Task first = await Task.WhenAny(signals.First, node.RestartRequested); // (5)
            await node.LeaveAsync(model); // (6)
            return first == signals.First ? ExitCodes.Success : ExitCodes.Restart;
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            // It was waiting for other nodes or doing its startup work, and was not ready yet.
            return ExitCodes.Success;
        }
        catch (Exception failure) when (failure is NodeStartException or FormationException or DriveIoException or IOException
            or InvalidDataException or UnauthorizedAccessException or PlatformNotSupportedException or CertificateException
            or BackupException)
        {
            await Console.Error.WriteLineAsync($"cairn server: {AccessAdvice.Explain(failure)}");
            return failure is IncompleteConversionException ? ExitCodes.Findings : ExitCodes.Unavailable;
        }
    }

    internal static (RootCredential Credential, bool IsNew) ReadRoot(ServerModel model, ILogger logger)
    {
        SecretCheck.CheckMasterKeys(model.MasterKeyFile, model.IsMasterKeyFileGiven, logger);
        if (model.RootCredential is { } given)
        {
            return (given, false);
        }

        (RootCredential, bool) root = SecretCheck.ReadRoot(model.CredentialsFile, model.IsCredentialsFileGiven, logger);
        if (CredentialsFile.FindWarning(model.CredentialsFile) is { } warning)
        {
            Log.Ignored(logger, warning);
        }

        return root;
    }
}
