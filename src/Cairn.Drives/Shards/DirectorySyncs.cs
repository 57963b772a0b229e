using Cairn.Drives.Os;

namespace Cairn.Drives.Shards;

/// <summary>Lets the new files of one directory share its syncs.</summary>
/// <remarks>
/// Purpose: concurrent uploads keep changing the same directory, so a sync for each file would commit the file system's
/// journal again and again.
/// Invariants: the sync of a ticket starts only after the last file has taken that ticket, so it covers them all.
/// Concurrency: any caller.
/// Failure: a failed sync fails all files that have its ticket.
/// </remarks>
internal sealed class DirectorySyncs(IDriveFiles files, string path)
{
    private readonly Lock _gate = new();
    private Lazy<Task>? _next;

    /// <summary>Returns the ticket for a file. Call it after the file has been created.</summary>
    public Lazy<Task> TakeTicket()
    {
        lock (_gate)
        {
            return _next ??= new Lazy<Task>(StartAsync);
        }
    }

    /// <summary>Makes the entry of the ticket's file durable.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask SyncAsync(Lazy<Task> ticket)
    {
        try
        {
            await ticket.Value;
        }
        catch (DriveIoException e) when (e.IsOutOfResources)
        {
            // The directory could not be opened, perhaps long ago. Nothing was lost, so another attempt is valid.
            await files.SyncDirectoryAsync(path, CancellationToken.None);
        }
    }

    private async Task StartAsync()
    {
        lock (_gate)
        {
            _next = null;
        }

        await files.SyncDirectoryAsync(path, CancellationToken.None);
    }
}
