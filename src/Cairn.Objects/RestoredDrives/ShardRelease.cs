using System.Collections.Concurrent;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Returns a drive's retained shards to their values, and frees those that no drive refers to.</summary>
/// <remarks>
/// A shard whose value cannot be healed stays, even if the rebuild has ended without that value. Neither step needs
/// free space, so a full drive gets the space that its rebuild needs.
/// </remarks>
internal sealed class ShardRelease(StoreEngine engine, LocalDrive drive, Job job)
{
    private readonly RegisterHealer _healer = new(engine);
    private readonly ConcurrentDictionary<DataId, bool> _needed = [];

    /// <returns>Whether the drive has no retained shards left.</returns>
    /// <exception cref="HealInterruptedException">The walk is incomplete, so nothing was freed.</exception>
    public async ValueTask<bool> TryRunAsync(PeerWalk walk, CancellationToken stopping)
    {
        int retentions = drive.Retentions;
        if (!await new StrayRelease(engine, drive, job).TryRunAsync(stopping))
        {
            // No shard has this ID. It keeps the retention open for another pass, while other shards are freed.
            _needed[default] = true;
        }

        // A visit that fails leaves its shards among the needed ones.
        await walk.TryRunAsync((key, entry) => TryAdoptAsync(key, entry, stopping), stopping);
        return await drive.FreeRetainedAsync(_needed.Keys.ToHashSet(), retentions, stopping)
            is { IsOk: true, Value: true };
    }

    private async ValueTask<bool> TryAdoptAsync(RegisterKey key, RegisterEntry entry, CancellationToken stopping)
    {
        if (!await NoteRetainedAsync(entry, stopping))
        {
            return true;
        }

        await _healer.HealSlotAsync(key, entry.Slot, engine.HandleOf(drive.Id), stopping);
        return !await NoteRetainedAsync(entry, stopping);
    }

    private async ValueTask<bool> NoteRetainedAsync(RegisterEntry entry, CancellationToken stopping)
    {
        bool hasRetained = false;
        foreach (DataId data in entry.Data)
        {
            if (await drive.IsRetainedAsync(data, stopping) is { IsOk: true, Value: false })
            {
                _needed.TryRemove(data, out _);
            }
            else
            {
                _needed[data] = true;
                hasRetained = true;
            }
        }

        return hasRetained;
    }
}
