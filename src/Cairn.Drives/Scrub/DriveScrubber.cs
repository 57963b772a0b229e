using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Scrub;

/// <summary>Reads and verifies part of a drive.</summary>
/// <remarks>
/// Purpose: finds damage in data that no client reads, while the other drives can still repair it.
/// Concurrency: it runs alongside other work. Apparent damage is checked again before it is reported, because the data
/// may have been dropped or replaced in the meantime.
/// </remarks>
internal sealed class DriveScrubber(
    IDriveIndex index, SlotCache slots, ShardFiles files, Func<ExamineOperation, ValueTask<DriveFault>> submit)
{
    private const int MaxRows = 256;

    private readonly List<ScrubFinding> _findings = [];
    private readonly List<UnprovenShard> _unproven = [];
    private readonly ShardOpening _opening = new(slots, files, static _ => { });
    private long _byteCount;

    /// <summary>Returns the drive's position in the partition of a register, or -1 if that is unknown.</summary>
    public required Func<RegisterKey, int> PositionOf { get; init; }

    /// <exception cref="DriveIoException">The device failed, or the index itself is damaged.</exception>
    public async ValueTask<ScrubStep> RunAsync(ScrubCheckpoint from, long maxBytes, CancellationToken cancellationToken)
    {
        IndexFamily family = from.IsStart ? IndexFamily.Heads : from.Family;
        List<(byte[] Key, byte[] Row)> rows = await IndexPage.ReadAsync(index, family, from.After, MaxRows, maxBytes);
        long checkedCount = 0;
        long weight = 0;
        ReadOnlyMemory<byte> after = from.After;
        foreach ((byte[] key, byte[] row) in rows)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await CheckAsync(family, key, row, cancellationToken);
            _byteCount += key.Length + row.Length;
            checkedCount++;
            weight += ScrubWeight.Compute(family, key, row);
            after = key;
            if (_byteCount >= maxBytes)
            {
                break;
            }
        }

        ScrubCheckpoint next = rows.Count != 0 ? new ScrubCheckpoint(family, after) : new ScrubCheckpoint(family + 1, default);
        return new ScrubStep(next, next.Family > IndexFamily.Shards, checkedCount, _byteCount, _findings, weight)
        {
            Unproven = _unproven,
        };
    }

    private ValueTask CheckAsync(IndexFamily family, byte[] key, byte[] row, CancellationToken cancellationToken)
    {
        if (family == IndexFamily.Shards)
        {
            return CheckShardAsync(key, row, cancellationToken);
        }

        return RowSeal.IsIntact(family, key, row) ? ValueTask.CompletedTask : ReportRegisterAsync(family, key);
    }

    private async ValueTask ReportRegisterAsync(IndexFamily family, byte[] key)
    {
        bool isVersion = family == IndexFamily.Versions;
        RegisterKey register = RegisterKey.FromEncoded(isVersion ? VersionRow.RegisterOf(key).ToArray() : key);
        ExamineOperation examination = new(register, isVersion ? VersionRow.BirthOf(key) : null);
        DriveFault fault = await submit(examination);
        if (fault == DriveFault.None && examination.WasDamaged)
        {
            _findings.Add(new ScrubFinding(ScrubFindingKind.Register, DriveFault.Corrupt, register));
        }
    }

    private async ValueTask CheckShardAsync(byte[] key, byte[] row, CancellationToken cancellationToken)
    {
        DataId data = DataId.Read(key);
        ShardRow? shard = RowSeal.IsIntact(IndexFamily.Shards, key, row) ? ShardRow.Decode(key, row) : null;
        DriveFault fault = shard is null ? DriveFault.Corrupt : await ReadShardAsync(data, shard, cancellationToken);
        if (fault == DriveFault.None || !await IsUnchangedAsync(key, row))
        {
            return;
        }

        // A pack does not verify its values, so a damaged shard arrives with its row, which often still names its referrer.
        IReadOnlyList<ShardReferrer> named = shard?.Referrers ?? (ShardRow.GuessReferrer(row) is { } guess ? [guess] : []);
        ShardReferrer? referrer = await FindReferrerAsync(data, named);
        _findings.Add(new ScrubFinding(ScrubFindingKind.Shard, fault, referrer?.Key, referrer?.Slot, data));
    }

    // A damaged row may name another object, or one that has been deleted since.
    private async ValueTask<ShardReferrer?> FindReferrerAsync(DataId data, IReadOnlyList<ShardReferrer> named)
    {
        foreach (ShardReferrer referrer in named)
        {
            if (Array.Exists(await slots.ReadAsync(referrer), entry => entry.Value.IndexOf(data) >= 0))
            {
                return referrer;
            }
        }

        return null;
    }

    private async ValueTask<DriveFault> ReadShardAsync(DataId data, ShardRow shard, CancellationToken cancellationToken)
    {
        try
        {
            await using IShardReader reader = await _opening.OpenAsync(data, shard, cancellationToken);
            bool hasEntry = shard.Referrers.Count > 0 && reader.Label != ShardLabel.Unknown;
            int position = hasEntry ? PositionOf(shard.Referrers[0].Key) : -1;
            if (position >= 0 && reader.Label is { } label && label.Position != position)
            {
                return DriveFault.Corrupt;
            }

            ChunkTags? tags = reader.IsProven || shard.IsInline ? null : new();
            DriveResult<long> read = shard.IsInline ? 0 : await ShardCheck.ReadWholeAsync(reader, data, tags, cancellationToken);
            _byteCount += read.IsOk ? read.Value : 0;
            if (read.IsOk && position >= 0 && !reader.IsProven)
            {
                (RegisterKey key, VersionId slot) = shard.Referrers[0];
                _unproven.Add(new UnprovenShard(key, slot, data) { Tags = tags?.ToArray(), Inline = shard.Inline });
            }

            return read.Fault;
        }
        catch (DriveIoException e)
        {
            return e.Fault;
        }
    }

    private async ValueTask<bool> IsUnchangedAsync(byte[] key, byte[] row) =>
        await index.GetAsync(IndexFamily.Shards, key) is { } again && again.AsSpan().SequenceEqual(row);
}
