using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Phase 2: sends one proposal to the drives of its partition and records the outcome.</summary>
/// <remarks>
/// Invariants: IsChosen means that a write quorum of voting drives holds the proposal durably under its ballot, and that
/// enough drives hold it for its spare shards. Once true, it stays true.
/// Commit: after the proposal is chosen, the round sends a commit to every drive that accepted it. The commit names the
/// drives that missed the proposal. It is sent when all drives have responded, or after the straggler delay. A drive
/// that accepts later gets its commit then. All of this happens even if the caller no longer waits. The commit of new
/// data that lacks its spare shards is held back, so that the drives keep the previous value.
/// A drive whose shard was left behind is one that responds late. Until the commit, the uncommitted entries record that it may lack
/// the value: any other node that commits them reports it for healing.
/// </remarks>
internal sealed class AcceptRound : DriveRound<AcceptReply>
{
    // How long a commit waits for drives that are merely busy. After two seconds, the value would look abandoned.
    private static readonly TimeSpan MaxCommitDelay = TimeSpan.FromSeconds(1);

    private readonly CommitSender _commits;
    private readonly long _began;
    private bool _isCommitSent;
    private int _safeHolders;

    public AcceptRound(Partition partition, Proposal proposal, CommitSender commits, StoreEngine engine)
        : base(partition, engine)
    {
        _commits = commits;
        RequiredHolders = partition.IsWidening
            ? partition.CountHoldersFor(
                engine.PiecesOf(proposal.Key, proposal.Body, proposal.Data).Select(piece => piece.Code))
            : proposal.DataShards;
        Proposal = proposal;
        _safeHolders = engine.Options.WaitsForSpareShards ? proposal.SafeHolders : 0;
        _began = engine.Environment.Time.GetTimestamp();
    }

    public Proposal Proposal { get; }

    /// <summary>No coordinator can choose the value with fewer accepts than this, whatever its quorum.</summary>
    public int RequiredHolders { get; }

    /// <summary>The timestamp at which the proposal was first sent.</summary>
    public long Began => Earlier?.Began ?? _began;

    /// <summary>
    /// An earlier round for the same proposal, which too few drives accepted. A drive that accepted the proposal
    /// in that round still holds it, whatever it responds now: it may have promised a higher ballot or gone offline
    /// since.
    /// </summary>
    public AcceptRound? Earlier { get; init; }

    /// <summary>
    /// The caller restores the shards that drives lack and then sends the proposal again, so it need not wait for a slow drive
    /// when those drives would complete the quorum.
    /// </summary>
    public bool CanRestoreShards { get; init; }

    /// <summary>The drives that hold the proposal, whether or not they vote.</summary>
    public PositionSet Accepted { get; private set; }

    public PositionSet Votes { get; private set; }

    /// <summary>The drives that certainly did not accept the proposal: they refused it, or were not asked.</summary>
    public PositionSet Without
    {
        get
        {
            PositionSet without = Partition.All - Asked;
            foreach (int position in Answered - Accepted)
            {
                if (IsSurelyNotTaken(position))
                {
                    without = without.With(position);
                }
            }

            return Earlier is null ? without : without & Earlier.Without;
        }
    }

    public bool IsChosen => IsEnough(Votes) && HasSpareShards(Accepted);

    /// <summary>The proposal is chosen, but the drives that have accepted it so far are too few to commit it.</summary>
    public bool IsCommitHeld => IsChosen && Accepted.Count < _safeHolders;

    /// <summary>A write quorum has accepted the proposal, which may still lack its spare shards.</summary>
    public bool HasQuorum => IsEnough(Votes) || Earlier is { HasQuorum: true };

    /// <summary>The proposal has its quorum, and lacks its spare shards because drives are failing or slow.</summary>
    /// <remarks>A drive that refuses the ballot, or lacks the data, can take its shard in another attempt.</remarks>
    public bool MayWaiveSpareShards => !IsChosen
        && IsEnough(Votes)
        && Highest < Proposal.Ballot
        && !(CanRestoreShards && !LackingShards.IsEmpty);

    /// <summary>No drive holds the proposal and none ever will, so the attempt left nothing behind.</summary>
    public bool IsWithoutTrace => Without == Partition.All;

    /// <summary>The highest ballot that a drive reported when it refused the proposal.</summary>
    public Ballot Highest { get; private set; }

    public bool IsBucketClosed { get; private set; }

    public bool IsFull { get; private set; }

    /// <summary>A drive refused the proposal because it was sent under an outdated layout.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>The drives that would have accepted the proposal but lack its data.</summary>
    public PositionSet LackingShards { get; private set; }

    public void Start()
    {
        PositionSet preferred = Proposal.Positions & Partition.Writable();
        bool asksAll = Proposal.AsksEveryDrive || !IsEnough(preferred) || !HasSpareShards(preferred);
        Ask(asksAll ? Proposal.Positions & Partition.WritableAtAll() : preferred);
    }

    /// <summary>Sends the commit of a chosen proposal, even if it lacks its spare shards.</summary>
    public void ReleaseCommit()
    {
        lock (Gate)
        {
            _safeHolders = 0;
        }

        CommitIfChosen();
    }

    /// <summary>Checks that the drives that hold the proposal are enough to acknowledge it.</summary>
    public void CheckHolders()
    {
        lock (Gate)
        {
            CommitInvariants.CheckHolders(Partition, Proposal, Accepted);
        }
    }

    protected override DriveStep Step => DriveStep.WriteRecord;

    protected override ValueTask<DriveResult<AcceptReply>> CallAsync(int position) =>
        Proposal.Late?.FindSeal(position) is { } seal ? AcceptLateAsync(position, seal) : AcceptAsync(position);

    protected override bool Assess()
    {
        PositionSet accepted = default;
        PositionSet votes = default;
        foreach (int position in Answered)
        {
            DriveResult<AcceptReply> reply = Replies[position];
            if (!reply.IsOk)
            {
                IsFull |= reply.Fault == DriveFault.Full;
                IsFenced |= reply.Fault == DriveFault.Fenced;
                if (reply.Fault == DriveFault.NotFound)
                {
                    LackingShards = LackingShards.With(position);
                }

                continue;
            }

            if (reply.Value.IsAccepted)
            {
                accepted = accepted.With(position);
                votes = reply.Value.IsVoting || Partition.Drives[position].IsRestedFor(Proposal.Key) ? votes.With(position) : votes;
            }
            else
            {
                IsBucketClosed |= reply.Value.IsBucketClosed;
                Highest = reply.Value.Highest > Highest ? reply.Value.Highest : Highest;
            }
        }

        Accepted = accepted;
        Votes = votes;
        return IsChosen;
    }

    // Ask the quarantined drives before letting the write fail.
    protected override PositionSet NextToAsk() =>
        IsEnough(Votes | Outstanding) ? default : Proposal.Positions & Partition.WritableAtAll();

    // Keep waiting, up to the deadline, as long as the proposal can still get a write quorum.
    protected override bool AssessLate(TimeSpan age)
    {
        if (IsEnough(Votes))
        {
            PositionSet awaited = Outstanding & Partition.Writable();
            return age >= SpareShards.Patience || !HasSpareShards(Accepted | awaited);
        }

        return !IsEnough(Votes | Outstanding) || (CanRestoreShards && IsEnough(Votes | LackingShards));
    }

    protected override void OnFinished() => CommitIfChosen();

    // A drive that is reported as missing costs all others a journal line, and its healing costs further syncs.
    protected override void OnStraggling(TimeSpan age)
    {
        if (age >= MaxCommitDelay || !(Outstanding - FindBusy(age) - (Proposal.Late?.Positions ?? default)).IsEmpty)
        {
            CommitIfChosen();
        }
    }

    protected override void OnLateAnswer(int position, DriveResult<AcceptReply> reply) =>
        TellLate(position, reply);

    protected override void OnAnswer(int position, DriveResult<AcceptReply> reply) => TellLate(position, reply);

    private ValueTask<DriveResult<AcceptReply>> AcceptAsync(int position) =>
        Partition.Drives[position].AcceptAsync(Proposal.RequestFor(position));

    // The seal's deadline began before any promise was requested, so this accept is no later than an ordinary one may be.
    // Busy says that the drive has certainly not taken the value.
    private async ValueTask<DriveResult<AcceptReply>> AcceptLateAsync(int position, Task<DriveFault> seal) =>
        await seal == DriveFault.None && !GivenUp.Contains(position) ? await AcceptAsync(position) : DriveFault.Busy;

    private bool IsEnough(PositionSet votes) =>
        Partition.Quorums.CanWrite(votes, Math.Max(RequiredHolders, Proposal.LeastHolders));

    private bool HasSpareShards(PositionSet holders) => holders.Count >= Proposal.DataShards + Proposal.SpareShards;

    private bool IsSurelyNotTaken(int position) => Replies[position].Fault switch
    {
        DriveFault.None => !Replies[position].Value.IsAccepted,
        DriveFault.Full or DriveFault.Busy or DriveFault.Fenced => true,

        // In a joint position, one of the two drives lacks the data, but the other may have accepted the value.
        DriveFault.NotFound => !Partition.Drives[position].IsJoint,
        _ => false,
    };

    private void CommitIfChosen()
    {
        PositionSet holders;
        lock (Gate)
        {
            if (_isCommitSent || !IsChosen || IsCommitHeld)
            {
                return;
            }

            _isCommitSent = true;
            holders = Accepted;
        }

        _commits.Send(Partition, Proposal, holders);
    }

    private void TellLate(int position, DriveResult<AcceptReply> reply)
    {
        if (!reply.IsOk || !reply.Value.IsAccepted)
        {
            return;
        }

        bool isTold;
        lock (Gate)
        {
            isTold = _isCommitSent;
        }

        if (isTold)
        {
            _commits.SendLate(Partition, Proposal, position);
        }
    }
}
