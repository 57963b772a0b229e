using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Keeps the record and the data of the large writes that other sites are fetching.</summary>
/// <remarks>
/// Purpose: an object that is overwritten faster than it travels would otherwise never arrive. And the record of 10,000 parts is as large
/// as the run of bytes that one call gets.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ServedWrites(StoreEngine engine)
{
    private const int MostWrites = 128;

    /// <summary>A transfer that was interrupted for longer than this starts again with the present state.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>After the last run, only those that were asked for together with it can follow.</summary>
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    // A birth is unique only within its key: versions from another store take theirs from their dates and IDs.
    private readonly Dictionary<(SlotName Name, Ballot Birth), Served> _served = [];

    public HeldWrite? Find(SlotName name, PieceRange range)
    {
        lock (_gate)
        {
            Served? served = _served.GetValueOrDefault((name, range.Birth));
            served?.Used = engine.Environment.Time.GetTimestamp();
            served?.IsEnded = range.Piece == served.Held.Record.Pieces.Count - 1
                && range.Offset + range.Count == served.Held.Record.Pieces[^1].Size;
            return served?.Held;
        }
    }

    public async ValueTask AddAsync(SlotName name, HeldWrite held, CancellationToken cancellationToken)
    {
        ObjectDataReader hold = engine.Data.Open(held.Register, held.Value, held.Record.Pieces, encryption: null);
        Served? spare = new(held, hold) { Used = engine.Environment.Time.GetTimestamp() };
        try
        {
            if (await hold.TryHoldAsync(cancellationToken))
            {
                lock (_gate)
                {
                    Served added = spare;
                    (SlotName, Ballot) key = (name, held.Value.Birth);
                    (SlotName, Ballot) evicted =
                        _served.Count < MostWrites || _served.ContainsKey(key) ? key : _served.MinBy(one => one.Value.Used).Key;
                    _served.Remove(evicted, out spare);
                    _served[key] = added;
                }
            }
        }
        finally
        {
            await (spare?.Hold.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    /// <summary>Releases the writes that nobody fetches any more, or all of them.</summary>
    public async ValueTask ReleaseAsync(bool all)
    {
        KeyValuePair<(SlotName, Ballot), Served>[] idle;
        lock (_gate)
        {
            idle =
            [
                .. _served.Where(one =>
                    all || engine.Environment.Time.GetElapsedTime(one.Value.Used) >= (one.Value.IsEnded ? EndPatience : Patience)),
            ];
            Array.ForEach(idle, one => _served.Remove(one.Key));
        }

        foreach ((_, Served served) in idle)
        {
            await served.Hold.DisposeAsync();
        }
    }

    private sealed record Served(HeldWrite Held, ObjectDataReader Hold)
    {
        public long Used { get; set; }

        public bool IsEnded { get; set; }
    }
}
