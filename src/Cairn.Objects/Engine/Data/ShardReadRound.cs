using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Reads a byte range of the wanted shards. It reads any k shards instead if those are local, or if a wanted shard
/// fails or is late.
/// </summary>
/// <remarks>
/// Invariants: substitutes are requested only until k shards are present or expected in time. The round is decided when
/// the wanted shards or any k shards have arrived, or when no drive is left to ask.
/// </remarks>
internal sealed class ShardReadRound : HedgedRound<bool>
{
    // A hard disk loads a whole window at once. It moves 200 MB/s, and a few other windows may come first.
    private const double BusyBytesPerSecond = 40e6;

    private readonly PieceShards _shards;
    private readonly StripeRun _run;
    private readonly PositionSet _wanted;
    private readonly PositionSet _usable;
    private readonly ReadBalance _balance;

    public ShardReadRound(
        Partition partition, StoreEngine engine, PieceShards shards, StripeRun run, PositionSet wanted, PositionSet usable)
        : base(partition, engine)
    {
        _shards = shards;
        _run = run;
        _wanted = wanted;
        _usable = usable;
        _balance = new ReadBalance(partition, DriveCall.ReadShard.InScope());
    }

    /// <summary>
    /// The shards whose bytes are in the run. The set must not grow after the round is decided, because other code may
    /// be using the buffers by then.
    /// </summary>
    public PositionSet Present { get; private set; }

    /// <summary>The shards whose drives responded with a failure.</summary>
    public PositionSet Failed { get; private set; }

    public bool IsServed => (_wanted - Present).IsEmpty || Present.Count >= _shards.Code.DataShards;

    /// <param name="previous">The shards that served the preceding range. Their drives have read ahead.</param>
    public void Start(PositionSet previous = default)
    {
        int needed = _shards.Code.DataShards;
        PositionSet prompt = _usable - Avoided();
        PositionSet first = _wanted & prompt;
        bool isContinued = previous.Count == needed
            && (previous - prompt).IsEmpty
            && (_wanted.Count >= needed || !(_wanted - previous).IsEmpty);
        if (isContinued)
        {
            first = previous;
        }
        else if (first.Count == needed && first == _wanted)
        {
            first = PreferLocal();
        }

        // A range within a few shards costs k reads if one of them is replaced.
        first = _balance.Apply(first, prompt - first, isCostly: isContinued || first.Count < needed);
        Ask((_wanted - first).IsEmpty ? first : first | Substitutes(needed - first.Count, first));
    }

    protected override PositionSet Spare => _usable - Asked;

    protected override TimeSpan ReadAheadTime
    {
        get
        {
            long ahead = Math.Min(_shards.ReadAheadLimit, _shards.Geometry.ShardLength) - _run.Offset;
            return TimeSpan.FromSeconds(Math.Min(ahead, IShardReader.WindowBytes) / BusyBytesPerSecond);
        }
    }

    protected override PositionSet ReplaceLate() => NextToAsk();

    protected override DriveStep Step => DriveStep.ReadShard;

    protected override async ValueTask<DriveResult<bool>> CallAsync(int position)
    {
        // This runs outside the lock. Since this drive was selected, the round may have been decided and the run
        // released.
        using IDisposable? loan = _run.TryLend();
        return loan is null ? DriveFault.Busy : await _shards.ReadAsync(position, _run);
    }

    protected override bool Assess()
    {
        foreach (int position in Answered)
        {
            if (!Replies[position].IsOk)
            {
                Failed = Failed.With(position);
            }
            else if (!IsDecided)
            {
                Present = Present.With(position);
            }
        }

        return IsServed;
    }

    // If a wanted shard has failed or is late, k shards are needed to reconstruct it. Otherwise no other shard is
    // needed.
    protected override PositionSet NextToAsk()
    {
        PositionSet hoped = Present | (Outstanding - Late);
        return (_wanted - hoped).IsEmpty ? default : Substitutes(_shards.Code.DataShards - hoped.Count, Asked);
    }

    protected override bool AssessLate(TimeSpan age) => false;

    // Any k shards serve a read of whole stripes, and computing a shard costs far less than fetching it from another node.
    private PositionSet PreferLocal()
    {
        PositionSet candidates = _wanted;
        foreach (int position in _usable - _wanted - Avoided())
        {
            if (Partition.Drives[position].Distance == 0)
            {
                candidates = candidates.With(position);
            }
        }

        return Partition.NearestOf(candidates, _wanted.Count);
    }

    // Restores start at a different position for each piece, so that a rebuild loads all its sources evenly.
    private PositionSet Substitutes(int count, PositionSet excluded)
    {
        PositionSet among = _usable - excluded;
        int turn = _shards.IsChecked && !among.IsEmpty ? (int)((_shards.Piece.Id.Random >> 8) % (uint)among.Count) : 0;
        int start = 0;
        foreach (int position in among)
        {
            start = turn-- == 0 ? position : start;
        }

        return _balance.SelectQuickest(among, count, start);
    }

    private PositionSet Avoided()
    {
        PositionSet avoided = default;
        foreach (int position in _usable)
        {
            avoided = Partition.Drives[position].Timing is { IsLate: true } or { IsAside: true } ? avoided.With(position) : avoided;
        }

        return avoided;
    }
}
