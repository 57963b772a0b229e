using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Asks the reachable drives of a partition to keep the shards of some pieces while a version is read.
/// </summary>
/// <remarks>
/// Purpose: a version that is replaced during a read must stay readable to its last piece, with the same redundancy.
/// The round therefore asks all reachable drives, although it is decided as soon as any k of them hold each piece.
/// Ownership: the round owns the holds until it is disposed. A hold that arrives after that is released at once.
/// Disposal does not wait for other nodes, because the next request on the client's connection would wait too.
/// </remarks>
internal sealed class HoldRound(Partition partition, StoreEngine engine, IReadOnlyList<DataPiece> pieces)
    : DriveRound<IShardHold>(partition, engine), IAsyncDisposable
{
    private readonly DataId[] _ids = [.. pieces.Select(piece => piece.Id)];
    private readonly BackgroundWork _background = engine.Background;
    private bool _isOver;

    /// <summary>Enough drives hold every piece.</summary>
    public bool IsHeld { get; private set; }

    public void Start() => Ask(Partition.Reachable());

    public async ValueTask DisposeAsync()
    {
        List<IShardHold> holds = [];
        lock (Gate)
        {
            _isOver = true;
            foreach (int position in Answered)
            {
                if (Replies[position] is { IsOk: true } reply)
                {
                    holds.Add(reply.Value);
                }
            }
        }

        // A store that is closing accepts no background work, and waits for its callers instead.
        Task released = Task.WhenAll(holds.Select(static hold => hold.DisposeAsync().AsTask()));
        if (released.IsCompleted || !_background.Start(_ => released))
        {
            await released;
        }
    }

    protected override DriveStep Step => DriveStep.HoldShards;

    protected override ValueTask<DriveResult<IShardHold>> CallAsync(int position) =>
        Partition.Drives[position].HoldShardsAsync(_ids);

    protected override bool Assess()
    {
        IsHeld = true;
        foreach (DataPiece piece in pieces)
        {
            int holders = 0;
            foreach (int position in Answered)
            {
                holders += Replies[position] is { IsOk: true } reply && reply.Value.Holds(piece.Id) ? 1 : 0;
            }

            IsHeld &= holders >= piece.Code.DataShards;
        }

        return IsHeld;
    }

    protected override bool AssessLate(TimeSpan age) => false;

    protected override void OnAnswer(int position, DriveResult<IShardHold> reply)
    {
        bool isOver;
        lock (Gate)
        {
            isOver = _isOver;
        }

        GiveBack(reply, isOver);
    }

    protected override void OnLateAnswer(int position, DriveResult<IShardHold> reply) => GiveBack(reply, isOver: true);

    // The round's own disposal may have released this hold since the response arrived. Releasing it twice is harmless.
    private static void GiveBack(DriveResult<IShardHold> reply, bool isOver)
    {
        if (isOver && reply.IsOk)
        {
            _ = reply.Value.DisposeAsync().AsTask();
        }
    }
}
