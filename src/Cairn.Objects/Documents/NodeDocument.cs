using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Documents;

/// <summary>A file that a node keeps for itself on its own drives, and whose loss does no harm.</summary>
/// <remarks>
/// Purpose: it needs no quorum, so it is written while the store is in trouble, and older releases ignore it.
/// Failure: drives that are away, full or hanging are left out. Concurrency: one caller at a time.
/// </remarks>
public sealed class NodeDocument
{
    /// <summary>With up to four drives all have a copy, so a start without some of them still finds one.</summary>
    private const int Copies = 4;

    private static readonly TimeSpan ReadPatience = TimeSpan.FromSeconds(30);

    // A node that stops waits for the last write.
    private static readonly TimeSpan WritePatience = TimeSpan.FromMilliseconds(500);

    private readonly string _name;
    private readonly IReadOnlyList<DriveBay> _bays;
    private readonly TimeProvider _time;
    private readonly Dictionary<DriveBay, Task> _writes = [];

    internal NodeDocument(string name, IReadOnlyList<DriveBay> bays, TimeProvider time) => (_name, _bays, _time) = (name, bays, time);

    /// <summary>A number that changes when the store writes to this node's drives. Writing this file does not change it.</summary>
    public long DriveActivity => _bays.Sum(bay => bay.Drive?.BatchCount ?? 0);

    /// <summary>Reads the copies of all drives. They may differ in age.</summary>
    public async Task<byte[][]> ReadCopiesAsync(CancellationToken cancellationToken)
    {
        Task<DriveResult<byte[]?>>[] reads =
            [.. _bays.Select(bay => bay.Drive).OfType<LocalDrive>().Select(drive => drive.ReadDocumentAsync(_name, default).AsTask())];
        _ = await WaitAsync(reads, ReadPatience).WaitAsync(cancellationToken);
        DriveResult<byte[]?>[] answers = await Task.WhenAll(reads.Where(read => read.IsCompleted));
        return [.. answers.Where(answer => answer.IsOk).Select(answer => answer.Value).OfType<byte[]>()];
    }

    /// <summary>Replaces the file. A slow write goes on after the return.</summary>
    public async Task WriteAsync(byte[] content)
    {
        DriveBay[] chosen =
        [
            .. _bays
                .Where(bay => bay is { State: DriveState.Online, IsFull: false })
                .Where(bay => _writes.GetValueOrDefault(bay) is not { IsCompleted: false })
                .Take(Copies),
        ];
        _ = await WaitAsync([.. chosen.Select(bay => _writes[bay] = WriteAsync(bay.Drive, content))], WritePatience);
    }

    private async Task<bool> WaitAsync(Task[] calls, TimeSpan patience) => await Task.WhenAll(calls).EndsWithinAsync(patience, _time);

    private async Task WriteAsync(LocalDrive? drive, byte[] content)
    {
        // A file in a folder that was just emptied would keep the folder from being formatted as a new drive.
        if (drive is not null && await drive.HasFormatAsync(CancellationToken.None))
        {
            _ = await drive.WriteDocumentAsync(_name, content, CancellationToken.None);
        }
    }
}
