using Cairn.Cli;
using Cairn.Drives.Os;
using Cairn.Hosting;
using Cairn.Http.Audit;
using Cairn.Server.Diagnostics;
using Cairn.Server.Persistence;
using Cairn.TablesApi.Hosting;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Lifecycle;

/// <summary>The life of a process that serves nothing but tables, from checked options to an exit code.</summary>
public static class TableProcess
{
    /// <summary>The time that a statement has by default.</summary>
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(30);

    /// <returns>Success after an orderly stop; Unavailable when the store or the memory is not fit for tables.</returns>
    /// <exception cref="IOException">A port is taken, or the audit log cannot be written.</exception>
    public static async Task<int> RunAsync(TableHostParts parts, AuditOptions? auditing)
    {
        using StopSignals signals = new();
        await using AuditLog? audit =
            AuditLog.Open(auditing, TimeProvider.System, parts.Logs.CreateLogger("Cairn.Audit"), parts.Resources);
        await using TableHost host = new(parts);
        if (audit is not null)
        {
            // This process belongs to no store, so its records name none.
            host.Routes.UseAudit(new AuditTrail(audit, Deployment: "", host.NodeId, TimeProvider.System).End);
        }

        if (ContainerMounts.Own is { } mounts)
        {
            new VolumeCheck(mounts, parts.Logs.CreateLogger("Cairn.Tables")).Check(auditing);
        }

        await host.StartAsync();
        if (await Task.WhenAny(host.Started, signals.First) == signals.First || !await host.Started)
        {
            return signals.First.IsCompleted ? ExitCodes.Success : ExitCodes.Unavailable;
        }

        Console.WriteLine($"Cairn {ProgramVersion.Text}");
        Console.WriteLine($"  Store         {parts.Model.Store!.Endpoint}{parts.Model.Bucket}");
        Console.WriteLine($"  Memory        {parts.Memory.Limit}");
        host.WriteSummary(Console.Out, isSecretShown: false, credentialsFile: null);
        Console.WriteLine("Ready");
        await signals.First;
        host.Leave();
        ILogger logger = parts.Logs.CreateLogger("Cairn.Tables");
        Log.TablesLeaving(logger, parts.Model.LeaveTime.TotalSeconds);
        await Task.Delay(parts.Model.LeaveTime);
        await host.DrainAsync(DrainLimit);
        return ExitCodes.Success;
    }
}
