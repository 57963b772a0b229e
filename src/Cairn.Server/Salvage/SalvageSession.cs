using Cairn.Cli;
using Cairn.Cli.Salvage;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Objects.Salvage;

namespace Cairn.Server.Salvage;

/// <summary>Opens the drives and the target of a salvage, runs it, and closes them.</summary>
internal sealed class SalvageSession(SalvageOptions options, SalvageReport report) : IAsyncDisposable
{
    private readonly List<SalvageDrive> _drives = [];

    /// <returns>The exit code.</returns>
    /// <exception cref="InvalidDataException">The options contradict what is on the disks.</exception>
    /// <exception cref="DriveIoException">A drive is in use, or none can be read.</exception>
    /// <exception cref="IOException">The target has failed.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        foreach (string folder in options.Drives.Distinct())
        {
            cancellationToken.ThrowIfCancellationRequested();
            await OpenDriveAsync(folder);
        }

        if (_drives.TrueForAll(drive => drive.Index is null))
        {
            throw new DriveIoException(DriveFault.NotFound, "None of the folders is a drive with a readable index.");
        }

        SalvageCatalog catalog = await SalvageCatalog.OpenAsync(_drives, cancellationToken);
        using ISalvageTarget? target = OpenTarget();
        report.Begin((target as SalvageFolder)?.Report);
        _drives.ForEach(drive => Describe(drive, catalog));
        await new SalvageRun(catalog, target, options, report).RunAsync(cancellationToken);
        return report.HasFindings ? ExitCodes.Findings : ExitCodes.Success;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (SalvageDrive drive in _drives)
        {
            await drive.DisposeAsync();
        }
    }

    private async Task OpenDriveAsync(string folder)
    {
        try
        {
            _drives.Add(await SalvageDrive.OpenAsync(folder, options.LogFolders, message => Warn(folder, message)));
        }
        catch (DriveIoException failure) when (failure.Fault != DriveFault.Busy)
        {
            string advice = failure.IsDenied ? " Run the command as a user who may read the drive." : "";
            Warn(folder, $"The folder is skipped. {failure.Message}{advice}");
        }
    }

    private ISalvageTarget? OpenTarget()
    {
        if (options.Folder is not { } folder)
        {
            return options.Server is { } server ? new SalvageServer(server, options.BucketPrefix) : null;
        }

        if (_drives.Find(drive => drive.Contains(folder)) is { } parent)
        {
            throw new InvalidDataException($"{folder} is inside the drive {parent.Folder}. Name a folder elsewhere.");
        }

        return new SalvageFolder(folder);
    }

    private void Describe(SalvageDrive drive, SalvageCatalog catalog)
    {
        if (drive.Index is not { } index)
        {
            return;
        }

        string time = index.Highest == default ? "unknown" : $"{index.Highest.Time:yyyy-MM-dd HH:mm:ss} UTC";
        report.Say($"Reading {drive.Folder} (last write: {time}).");
        if (catalog.ListRivals(drive).Select(rival => rival.Folder).ToArray() is [_, ..] rivals)
        {
            report.Add(new SalvageLine(SalvageLine.Incomplete)
            {
                Drive = drive.Folder,
                Message = $"It and {string.Join(", ", rivals)} have run in different copies of the store, so their "
                    + "versions are undecided. Salvage the drives of each copy separately.",
            });
        }
        else if (catalog.HasLeft(drive) || index.IsRestored)
        {
            string cause = index.IsRestored
                ? "seems to be restored from a snapshot"
                : "is not part of the newest layout";
            Warn(drive.Folder, $"It {cause}. Versions that only such drives hold are undecided.");
        }
        else if (!index.IsVoting)
        {
            Warn(drive.Folder, "Its rebuild had not finished, so it may lack versions.");
        }
        else if (catalog.IsAccused(drive) || index.Testimony is { IsAccepted: true })
        {
            Warn(drive.Folder, "It is in an older state than it once had, so it may lack writes and deletes.");
        }
    }

    private void Warn(string drive, string message) =>
        report.Add(new SalvageLine(SalvageLine.Warning) { Drive = drive, Message = message });
}
