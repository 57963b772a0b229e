using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Phase 2 of the commit protocol: stores a value as pending.</summary>
/// <remarks>
/// Concurrency: the constructor does the encoding on the caller's thread. This spreads the work over the callers'
/// processors, and the caller's buffers are not needed once the operation is queued.
/// </remarks>
internal sealed class AcceptOperation : ReplyOperation<AcceptReply>
{
    private readonly RegisterKey _key;
    private readonly EntryValue _value;
    private readonly Ballot _ballot;
    private readonly bool _excludesYounger;
    private readonly Ballot? _aloneSince;
    private readonly int _spareShards;
    private readonly byte[]? _inlineKey;
    private readonly byte[]? _inlineRow;
    private InlineProofs _proofs;
    private bool _isRevision;
    private Dictionary<ShardReferrer, StoredEntry[]>? _slots;

    public AcceptOperation(AcceptRequest request)
    {
        _key = request.Key;
        _value = EntryValue.Of(request.Entry);
        _ballot = request.Entry.Ballot;
        _excludesYounger = request.Entry.ExcludesYounger;
        _aloneSince = request.Entry.AloneSince;
        _spareShards = request.Entry.SpareShards;
        if (request.HasInline)
        {
            _inlineKey = ShardRow.Key(request.Entry.Data[0]);
            ShardRow row = new() { Referrers = [Referrer], IsInline = true, Inline = request.Inline };
            _inlineRow = row.Encode(_inlineKey);
        }
    }

    public override int SizeBytes => 256 + _value.Encoded.Length + (_inlineRow?.Length ?? 0);

    public override bool NeedsRoom => _inlineRow is not null;

    public override RegisterKey? Register => _key;

    public override byte[]? ShardKey => _inlineKey;

    private ShardReferrer Referrer => new(_key, _value.Slot);

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        DriveStanding standing = scope.Standing;
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, _key);
        if (standing.IsBucketClosed(_key.Bucket) && !_value.IsRemoved)
        {
            Ballot highest = register.IsNew ? standing.Floor : register.Promised;
            Decide(new AcceptReply(false, standing.IsVoting, highest, IsBucketClosed: true));
            return;
        }

        if (register.IsNew && _ballot <= standing.Floor)
        {
            Decide(new AcceptReply(false, standing.IsVoting, standing.Floor));
            return;
        }

        await register.PullSlotAsync(_value.Slot);
        bool isVoting = register.IsVoting;
        if ((_ballot < register.Promised && !MayRestore(register)) || IsTaken(register))
        {
            Decide(new AcceptReply(false, isVoting, register.Promised));
            return;
        }

        if (!await HoldAsync(scope, register))
        {
            scope.Rollback();
            Refuse(DriveFault.NotFound);
            return;
        }

        register.Promised = _ballot > register.Promised ? _ballot : register.Promised;
        standing.RaiseHighest(_ballot);
        await register.SaveAsync();
        Decide(new AcceptReply(true, isVoting, _ballot));
    }

    // Healing returns a lost value under the ballot that chose it, which needs no quorum. No promise is broken, because
    // the drive has not voted on the register since the repair.
    private bool MayRestore(RegisterEdit register) =>
        !register.IsVoting
        && _ballot < register.Doubt
        && !register.Entries.Any(entry => entry.Slot == _value.Slot && entry.Ballot > _ballot);

    // A ballot belongs to one value of one version. Only a bug can produce a second value under it.
    private bool IsTaken(RegisterEdit register)
    {
        for (int i = 0; i < register.Entries.Count; i++)
        {
            StoredEntry entry = register.Entries[i];
            if (entry.Ballot == _ballot && !entry.Value.IsSameAs(_value))
            {
                return true;
            }
        }

        return false;
    }

    // Looks for a repetition, or for a pending value whose ballot is being raised. A committed value keeps its ballot
    // beside the new entry, because the same bytes may be a new write that is not chosen yet (tags that were changed and
    // then changed back).
    private StoredEntry? FindSame(RegisterEdit register)
    {
        for (int i = 0; i < register.Entries.Count; i++)
        {
            StoredEntry entry = register.Entries[i];
            if ((!entry.IsCommitted || entry.Ballot == _ballot) && entry.Value.IsSameAs(_value))
            {
                return entry;
            }
        }

        return null;
    }

    private async ValueTask<bool> HoldAsync(BatchScope scope, RegisterEdit register)
    {
        StoredEntry? same = FindSame(register);
        bool hasInline = false;
        _proofs = default;
        _slots = null;
        _isRevision = false;
        for (int i = 0; i < _value.Data.Count; i++)
        {
            ShardKind kind = await ReferAsync(scope, i);
            if (kind == ShardKind.None)
            {
                return false;
            }

            hasInline |= i == 0 && kind == ShardKind.Inline;
        }

        if (_isRevision)
        {
            await NoteRevisionAsync(scope);
        }

        StoredEntry held = new(_ballot, same?.IsCommitted ?? false, hasInline, _value)
        {
            ExcludesYounger = _excludesYounger,
            AloneSince = _aloneSince,
            Proofs = _proofs,

            // A delayed accept must not demand spare shards again after its coordinator has waived them.
            SpareShards = Math.Min(_spareShards, same?.SpareShards ?? _spareShards),
        };
        if (same is not null)
        {
            register.Replace(same, held);
        }
        else
        {
            register.Add(held);
        }

        return true;
    }

    private async ValueTask NoteRevisionAsync(BatchScope scope)
    {
        byte[] key = RevisionRow.Key(_key);
        if (await scope.GetIntactAsync(IndexFamily.System, key) is not { } row || SystemRow.DecodeBallot(key, row) < _ballot)
        {
            scope.Put(IndexFamily.System, key, SystemRow.EncodeBallot(key, _ballot));
        }
    }

    private async ValueTask<ShardKind> ReferAsync(BatchScope scope, int piece)
    {
        DataId data = _value.Data[piece];
        bool isOffered = piece == 0 && _inlineRow is not null;
        byte[] key = isOffered ? _inlineKey! : ShardRow.Key(data);

        // A corrupt row is treated as absent. The inline bytes of the request, or a rewritten file, replace it.
        byte[]? row = await scope.GetIntactAsync(IndexFamily.Shards, key);
        if (row is null)
        {
            return PutRow(scope, key, data, isOffered);
        }

        // The shards of an upload's parts have never belonged to an object.
        ShardRow shard = ShardRow.Decode(key, row);
        _isRevision |= shard.Referrers is not [{ Key.Space: RegisterSpace.Parts }];
        if (isOffered && shard is { IsInline: true, Referrers.Count: 0 })
        {
            // A retained shard may belong to another position, whereas the offered one is known to be right.
            return PutRow(scope, key, data, isOffered);
        }

        ShardRow changed = shard.IsReferredBy(Referrer) ? shard : shard.With(Referrer);
        if (shard.IsInline)
        {
            InheritProof(piece, key, shard, await ReadOriginAsync(scope, data, changed));
        }
        else if (scope.Files.FindSealed(data) is { } claim)
        {
            // The shard's file was lost and has been rewritten. From here on, the existing row keeps the new file alive.
            changed = changed with { Proof = claim.FindProof(_value.ShardIndex) ?? shard.Proof };
            scope.NameFile(data);
        }
        else if (shard.Proof is null
            && (await ReadOriginAsync(scope, data, changed)).Position is { } position
            && position != _value.ShardIndex)
        {
            // The entry that records the shard's position is about to be superseded.
            changed = changed with { Proof = new FileProof(new ShardLabel(position, DataShards: 0), default) };
        }

        if (!ReferenceEquals(changed, shard))
        {
            scope.Put(IndexFamily.Shards, key, changed.Encode(key));
        }

        return shard.IsInline ? ShardKind.Inline : ShardKind.File;
    }

    private ValueTask<ShardOrigin> ReadOriginAsync(BatchScope scope, DataId data, ShardRow shard) =>
        ShardOrigin.ReadAsync(data, shard, referrer => ReadSlotAsync(scope, referrer));

    // All parts of an object have the same referrer, whose entry lists them all. It is therefore read only once.
    private async ValueTask<StoredEntry[]> ReadSlotAsync(BatchScope scope, ShardReferrer referrer)
    {
        _slots ??= [];
        if (!_slots.TryGetValue(referrer, out StoredEntry[]? entries))
        {
            entries = await ShardOrigin.ReadSlotAsync(referrer, scope.ReadHeadAsync, key => scope.GetAsync(IndexFamily.Versions, key));
            _slots[referrer] = entries;
        }

        return entries;
    }

    // A new entry must not vouch for a shard that it has not brought. It only repeats what the older entries know.
    private void InheritProof(int piece, byte[] key, ShardRow shard, ShardOrigin origin)
    {
        if (origin.Position is not { } position)
        {
            return;
        }

        ulong seal = origin.IsProven || origin.IsForeign ? ShardRow.ComputeSeal(key, Referrer, shard.Inline) : 0;
        if (seal != 0 || position != _value.ShardIndex)
        {
            _proofs = _proofs.With(piece, new InlineProof(position, origin.IsForeign ? ~seal : seal));
        }
    }

    private ShardKind PutRow(BatchScope scope, byte[] key, DataId data, bool isOffered)
    {
        if (isOffered)
        {
            scope.Put(IndexFamily.Shards, key, _inlineRow!);
            _proofs = _proofs.With(0, new InlineProof(_value.ShardIndex, ShardRow.SealOf(_inlineRow)));
            return ShardKind.Inline;
        }

        if (scope.Files.FindSealed(data) is not { } claim)
        {
            return ShardKind.None;
        }

        ShardRow shard = new() { Referrers = [Referrer], FileLength = claim.Length, Proof = claim.FindProof(_value.ShardIndex) };
        scope.Put(IndexFamily.Shards, key, shard.Encode(key));
        scope.NameFile(data);
        return ShardKind.File;
    }
}
