using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Cairn.Cli;
using Cairn.Cli.Output;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Objects.Salvage;
using Cairn.Server.Inspection;

namespace Cairn.Server.Commands;

/// <summary><c>cairn drive repair</c>: replaces the damaged index of a stopped node's drive, and names what is lost.</summary>
internal sealed class RepairCommand(string path, IReadOnlyList<string> logFolders)
{
    // The names take about 100 MB then. The lost ranges still cover the keys beyond this number.
    private const int MaxKeys = 500_000;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<RegisterKey, KeyDamage> _keys = [];
    private bool _hasMoreKeys;

    public static Command Build()
    {
        CommandWithExamples command = new(
            "repair",
            "Builds a new index for a stopped node's drive from all that is still readable, and lists what is lost.",
            [
                new("Repair a drive", "cairn drive repair /mnt/drive1"),
                new("Keep the list of what is lost", "cairn drive repair --json /mnt/drive1 > lost.json"),
                new("Repair a drive whose write-ahead log has moved", "cairn drive repair --wal-dir /mnt/fast /mnt/drive1"),
            ])
        {
            Notes = """
                The old index stays in the drive's folder 'retained', and no shard is deleted. It is safe to interrupt the command
                and to run it again. The exit code is 0 if nothing is lost, 4 if something is, and 3 if a drive was not repaired.
                """,
        };
        Argument<string[]> drives = new("drives")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "The directories of the damaged drives; {1...4} stands for a range.",
        };
        Option<string[]> logs = new("--wal-dir")
        {
            HelpName = "directory",
            Description = "The node's directory of write-ahead logs, if it has moved. Can be repeated.",
        };
        Option<bool> json = new("--json") { Description = "Write the findings as JSON." };
        command.Add(drives);
        command.Add(logs);
        command.Add(json);
        command.SetAction((parsed, _) => RunAsync(parsed.GetValue(drives)!, parsed.GetValue(logs) ?? [], parsed.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(string[] patterns, string[] logs, bool isJson)
    {
        if (patterns.Contains("") || logs.Contains(""))
        {
            await Console.Error.WriteLineAsync("cairn drive repair: An argument is empty. Check the variables in the command.");
            return ExitCodes.Usage;
        }

        if (!OfflineDrives.TryExpand(patterns, "drive repair", out List<string> paths))
        {
            return ExitCodes.Usage;
        }

        DriveOwner.Become(paths);
        using StopSignals signals = new();
        List<RepairedDrive> drives = [];
        foreach (string drive in paths.Distinct().TakeWhile(_ => !signals.Token.IsCancellationRequested))
        {
            drives.Add(await new RepairCommand(drive, [.. logs.Select(Path.GetFullPath)]).RepairAsync(signals.Token));
            if (!isJson)
            {
                RepairText.Write(drives[^1], Console.Out);
            }
        }

        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(drives, InspectionJson.Default.ListRepairedDrive));
        }

        return signals.Token.IsCancellationRequested ? ExitCodes.Interrupted
            : drives.Exists(drive => drive.Problem is not null) ? ExitCodes.Unavailable
            : drives.Exists(drive => drive.HasLosses) ? ExitCodes.Findings
            : ExitCodes.Success;
    }

    private async Task<RepairedDrive> RepairAsync(CancellationToken cancellationToken)
    {
        RepairedDrive drive = new(path);
        try
        {
            IndexRepairResult result = await CopyAsync(cancellationToken);
            drive = drive with { Rows = result.Rows, OldIndex = Path.Combine(path, result.OldIndex), LogRecords = result.Losses.Records };
            bool isInDoubt;
            await using (SalvageDrive repaired = await SalvageDrive.OpenAsync(path, [], static _ => { }))
            {
                SalvageCatalog catalog = await SalvageCatalog.OpenAsync([repaired], CancellationToken.None);
                isInDoubt = repaired.Index is { IsVoting: false, IsRestored: false };
                drive = drive with
                {
                    IsOnlyDrive = catalog.HasOneDrive,
                    IsLayoutLost = catalog.IsLayoutLost,
                    Keys = [.. _keys.Select(key => new DamagedKey(catalog.Describe(key.Key), key.Value))],
                    HasMoreKeys = _hasMoreKeys,
                    Ranges = catalog.Describe([.. result.Earlier.Ranges, .. result.Losses.Ranges]),
                    WasRecovering = result.Earlier.WasRecovering,
                };
            }

            // No other drive could end the doubt, so the store would never open.
            return drive.IsOnlyDrive && isInDoubt ? drive with { Problem = await DriveCommand.TryAcceptAsync(path) } : drive;
        }
        catch (DriveIoException failure)
        {
            return drive with { Problem = failure.Message };
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return drive with { Problem = "The command was interrupted. The drive still has its old index." };
        }
    }

    private async Task<IndexRepairResult> CopyAsync(CancellationToken cancellationToken)
    {
        using ProgressLine progress = new(Console.Error, Console.IsErrorRedirected);
        Stopwatch sinceProgress = Stopwatch.StartNew();
        return await DriveRepair.RunAsync(path, logFolders, Note, Show, cancellationToken);

        void Show(long rows)
        {
            if (sinceProgress.Elapsed >= ProgressInterval)
            {
                sinceProgress.Restart();
                progress.Show(string.Create(CultureInfo.InvariantCulture, $"Repairing {path}: {rows:N0} rows copied"));
            }
        }
    }

    // The kinds of damage are ordered from the worst to the mildest.
    private void Note(RegisterKey key, KeyDamage damage)
    {
        if (_keys.TryGetValue(key, out KeyDamage known))
        {
            _keys[key] = known < damage ? known : damage;
        }
        else if (_keys.Count < MaxKeys)
        {
            _keys[key] = damage;
        }
        else
        {
            _hasMoreKeys = true;
        }
    }
}
