using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Checks that a code change has left each value on every position, with the new code.</summary>
internal sealed class PieceAudit
{
    private readonly SimStore _store;
    private readonly HashSet<(RegisterSpace Space, BucketId Bucket)> _spaces = [];

    public PieceAudit(SimStore store)
    {
        _store = store;
        store.Elasticity!.Calls.Accepted = OnAccepted;
    }

    /// <summary>The highest ballot that any drive has accepted.</summary>
    public Ballot HighestBallot { get; private set; }

    public async Task CheckAsync(OutcomeCounts outcomes)
    {
        StoreLayout layout = _store.Layout;
        Dictionary<(RegisterKey Key, VersionId Slot), List<RegisterEntry>> values = [];

        // Nothing waits for a drive that has left the layout, so it may still be offline.
        foreach (DriveBay bay in _store.Bays.Where(
            bay => !Excuse.DriveHasLeft.UseIf(_store.Elasticity!.HasLeft(bay.Id))))
        {
            foreach ((RegisterKey key, RegisterEntry entry) in await ListLiveAsync(bay))
            {
                if (layout.DrivesOf(StoreLayout.PartitionOf(key)).ToArray().Any(at => layout.Drives[at].Id == bay.Id))
                {
                    values[(key, entry.Slot)] = [.. values.GetValueOrDefault((key, entry.Slot), []), entry];
                }
            }
        }

        foreach (((RegisterKey key, VersionId slot), List<RegisterEntry> held) in values)
        {
            List<RegisterEntry> entries =
                held.FindAll(entry => held.Exists(other => other.IsCommitted && other.Ballot == entry.Ballot));
            if (Excuse.UncommittedValue.UseIf(entries.Count == 0))
            {
                continue;
            }

            if (key.Space == RegisterSpace.Parts && !values.ContainsKey((UploadOf(key), VersionId.Null)))
            {
                Excuse.PartWithoutUpload.Use();
                continue;
            }

            Excuse.CommitMissed.UseIf(entries.Exists(one => !one.IsCommitted));
            RegisterEntry entry = entries[0];
            string name = $"{RegisterSpaces.Find(key.Space)!.Describe("", key.Name)} ({slot})";
            if (CountPositions(entries, entry) != layout.Width)
            {
                string holders = string.Join(", ", entries.Select(one => $"{one.ShardIndex} under {one.Ballot}"));
                throw _store.World.Fail($"A value is not on every position: {name} is on {holders}.");
            }

            IReadOnlyList<DataPiece> pieces =
                entry.Data.Count == 0 ? [] : new RecordPieces().GetPieces(key.Space, entry.Body);
            foreach (DataPiece piece in pieces)
            {
                bool isNew = piece.Code.Total == layout.Width && piece.Code.DataShards <= layout.Standard.DataShards;
                if (!isNew)
                {
                    throw _store.World.Fail($"A piece was not re-encoded: {name} still has the code {piece.Code}.");
                }

                Excuse.ExtraParity.UseIf(piece.Code.DataShards < layout.Standard.DataShards);
                outcomes.Count("piece at the end", "new code");
            }
        }
    }

    /// <summary>Fails the run if a drive keeps a shard file to which no live value refers.</summary>
    public async Task CheckSpaceAsync()
    {
        foreach ((DriveBay bay, SimDisk disk) in _store.Bays.Zip(_store.Disks))
        {
            HashSet<string> used =
            [
                .. (await ListLiveAsync(bay)).Where(live => live.Entry.IsCommitted)
                    .SelectMany(live => live.Entry.Data).Select(ShardFiles.PathOf),
            ];
            string? unused = disk.Names.Files().Select(file => file.Path)
                .FirstOrDefault(path => path.StartsWith("shards/", StringComparison.Ordinal) && !used.Contains(path));
            if (unused is not null && !Excuse.DriveHasLeft.UseIf(_store.Elasticity!.HasLeft(bay.Id)))
            {
                throw _store.World.Fail($"{disk.Name} keeps {unused}, to which no value refers.");
            }
        }
    }

    private static int CountPositions(List<RegisterEntry> entries, RegisterEntry value) =>
        entries.Where(other => other.Data.SequenceEqual(value.Data)).DistinctBy(other => other.ShardIndex).Count();

    private static RegisterKey UploadOf(RegisterKey part) =>
        RegisterKey.Of(RegisterSpace.Uploads, part.Bucket, part.Name.Span[..^RegisterNames.PartNumberSize]);

    private async Task<List<(RegisterKey Key, RegisterEntry Entry)>> ListLiveAsync(DriveBay bay)
    {
        List<(RegisterKey Key, RegisterEntry Entry)> live = [];
        foreach ((RegisterSpace space, BucketId bucket) in _spaces.ToArray())
        {
            ListRequest request = new() { Space = space, Bucket = bucket, AllVersions = true, Limit = 10_000 };
            DriveResult<ListReply> reply = await _store.CallAsync(_ => bay.ListAsync(request, CancellationToken.None));
            if (!reply.IsOk)
            {
                throw _store.World.Fail($"{bay.Name} cannot be listed in quiescence: {reply.Fault}.");
            }

            live.AddRange(
                from row in reply.Value.Rows
                from entry in row.Entries
                where !entry.IsRemoved
                select (RegisterKey.Of(space, bucket, row.Name.Span), entry));
        }

        return live;
    }

    private void OnAccepted(AcceptRequest request)
    {
        (RegisterKey key, RegisterEntry entry) = (request.Key, request.Entry);
        HighestBallot = entry.Ballot > HighestBallot ? entry.Ballot : HighestBallot;
        if (key.Space is not (RegisterSpace.Changes or RegisterSpace.Documents))
        {
            _spaces.Add((key.Space, key.Bucket));
        }
    }
}
