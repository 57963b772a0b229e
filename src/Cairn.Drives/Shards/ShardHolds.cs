using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>
/// Tracks which shards the readers of this drive hold, and which of those have since lost their last referrer.
/// </summary>
/// <remarks>
/// Purpose: a version may be replaced while it is being read. An open file would stay readable anyway, but a reader
/// opens shards only as it needs them: one piece after another, and on another drive when one fails.
/// Invariants: a shard is registered before its row is looked up, so a drop that the lookup did not see finds it
/// registered. If a held shard is dropped, its file is removed when the last holder releases it.
/// Failure: holds exist only in memory. After a crash, a file that only a hold kept has no row and is an orphan.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ShardHolds
{
    private readonly Lock _gate = new();
    private readonly Dictionary<DataId, HeldShard> _held = [];

    public void Register(DataId data)
    {
        lock (_gate)
        {
            HeldShard held = _held.GetValueOrDefault(data);
            _held[data] = held with { Holders = held.Holders + 1 };
        }
    }

    /// <summary>Keeps the row of a registered shard, which says how to read it.</summary>
    public void Keep(DataId data, byte[] row)
    {
        lock (_gate)
        {
            _held[data] = _held[data] with { Row = row };
        }
    }

    /// <summary>Keeps what the entries say about the bytes of a registered inline shard.</summary>
    public void KeepOrigin(DataId data, ReadOnlyMemory<byte> inline, ShardOrigin origin)
    {
        lock (_gate)
        {
            if (origin.Position is not null)
            {
                _held[data] = _held[data] with { Inline = inline, Origin = origin };
            }
        }
    }

    /// <summary>Returns the kept origin of these bytes, or else one without a position.</summary>
    public ShardOrigin FindOrigin(DataId data, ReadOnlySpan<byte> inline)
    {
        lock (_gate)
        {
            HeldShard held = _held.GetValueOrDefault(data);
            return inline.SequenceEqual(held.Inline.Span) ? held.Origin : default;
        }
    }

    /// <summary>The row of a held shard, or null if no reader holds it.</summary>
    public byte[]? FindRow(DataId data)
    {
        lock (_gate)
        {
            return _held.GetValueOrDefault(data).Row;
        }
    }

    /// <returns>True if this was the last holder of a dropped shard. The caller must then remove the file.</returns>
    public bool Release(DataId data)
    {
        lock (_gate)
        {
            HeldShard held = _held[data];
            if (held.Holders > 1)
            {
                _held[data] = held with { Holders = held.Holders - 1 };
                return false;
            }

            _held.Remove(data);
            return held.IsDropped;
        }
    }

    /// <summary>
    /// Called when the last referrer is gone. Returns true if the shard is held, so that its file must stay for now.
    /// </summary>
    public bool TryDefer(DataId data)
    {
        lock (_gate)
        {
            if (!_held.TryGetValue(data, out HeldShard held))
            {
                return false;
            }

            _held[data] = held with { IsDropped = true };
            return true;
        }
    }

    /// <summary>
    /// Called after the file was removed, so that a release does not remove a later file with the same name.
    /// </summary>
    public void NoteRemoved(DataId data)
    {
        lock (_gate)
        {
            if (_held.TryGetValue(data, out HeldShard held))
            {
                _held[data] = held with { IsDropped = false };
            }
        }
    }

    public bool IsDeferred(DataId data)
    {
        lock (_gate)
        {
            return _held.GetValueOrDefault(data).IsDropped;
        }
    }

    /// <summary>Lists the held shards that have no referrer.</summary>
    public DataId[] ListDeferred()
    {
        lock (_gate)
        {
            return [.. _held.Where(pair => pair.Value.IsDropped).Select(pair => pair.Key)];
        }
    }

    private readonly record struct HeldShard(int Holders, byte[]? Row, bool IsDropped, ReadOnlyMemory<byte> Inline, ShardOrigin Origin);
}
