using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>A follower of the change log, in every run, who must end up with what the store holds.</summary>
/// <remarks>
/// In half of the runs it follows from before the first write. What must hold: of the changes of a version the last one is told, so
/// that the versions that were written last and not removed are just those that the store lists.
/// In the other half it begins at a seeded moment, so that commits without notes and the start of the log meet faults, too. It then
/// lists the store, as a mirror does. What must hold: the log leads from that listing to the final one.
/// Not checked: how often a change is told, and when. For a late follower, versions that are the same in both listings: the log may
/// tell of a change from before the follower began, and not of the one that replaced it.
/// </remarks>
internal sealed class ChangeAudit(StoreWorkload workload, StoreAccess access)
{
    private const string Follower = "swarm";
    private const int MostAttempts = 5;

    /// <summary>The latest start, in operations of the history: about the length of an average one.</summary>
    private const int LatestStart = 50;

    /// <summary>What a further client does for a follower that began after the others had ended.</summary>
    private const int LastOperations = 6;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly World _world = workload.World;
    private readonly SimRandom _random = SimRandom.Named(workload.World.Seed, "follower");
    private readonly Dictionary<(string Key, VersionId Version), ObjectChange> _last = [];
    private long? _position;

    /// <summary>What a late follower listed when it began.</summary>
    private Dictionary<(string Key, VersionId Version), ObjectDescription>? _first;
    private bool _isEarly;

    /// <summary>Called for each change of a key that the clients of the workload do not use.</summary>
    public Action<ObjectChange> OtherChange { get; init; } =
        change => workload.World.Fail($"The change log reports {change.Key}, which nobody wrote.");

    private bool HasBegun => _isEarly || _first is not null;

    /// <summary>Begins before the first write, in half of the runs.</summary>
    public async Task FollowAsync()
    {
        for (int attempt = 0; attempt < MostAttempts && _position is null && _random.Chance(0.5 + attempt); attempt++)
        {
            await TakeInAsync();
        }

        _isEarly = _position is not null;
    }

    /// <summary>Reads and confirms beside the clients, so that the log is trimmed while it is written.</summary>
    public async Task RunAsync(Task work)
    {
        int start = _isEarly ? 0 : _random.Between(1, LatestStart);
        for (TimeSpan pause = TimeSpan.FromMilliseconds(1); workload.History.Count < start && !work.IsCompleted; pause *= 1.5)
        {
            pause = pause < LongestPause ? pause : LongestPause;
            await _world.DelayAsync(pause);
        }

        while (!work.IsCompleted)
        {
            try
            {
                await (HasBegun ? Task.CompletedTask : TryBeginAsync());
                await _world.DelayAsync(_random.Between(TimeSpan.Zero, LongestPause));
                await (HasBegun ? ReadAndConfirmAsync() : Task.CompletedTask);
            }
            catch (Exception failure) when (failure is ProcessKilledException || SimMemory.IsInjected(failure))
            {
                // What was confirmed may be read once more.
                workload.Outcomes.Count("read changes", "killed");
                Excuse.RequestInterrupted.Use();
            }
        }

        workload.Outcomes.Count("follower begins", _isEarly ? "first" : HasBegun ? "among the clients" : "after the faults");
    }

    /// <summary>Begins now if it could not or did not before, and has a client write, so that there is something to compare.</summary>
    /// <returns>Whether the client ran.</returns>
    public async Task<bool> EnsureBegunAsync()
    {
        if (HasBegun)
        {
            return false;
        }

        for (int attempt = 0; attempt < MostAttempts && !HasBegun; attempt++)
        {
            await _world.DelayAsync(LongestPause * attempt);
            await TryBeginAsync();
        }

        if (!HasBegun)
        {
            throw _world.Fail("The change log takes no follower, although all faults are over.");
        }

        await new StoreClient(workload, "last client", access).RunAsync(LastOperations);
        return true;
    }

    /// <summary>Reads to the end, in quiescence, and compares.</summary>
    public async Task CheckAsync(string when)
    {
        ObjectError error = ObjectError.None;
        int count = 1;
        while (error == ObjectError.None && count > 0)
        {
            (error, count) = await ReadPageAsync();
        }

        Dictionary<(string Key, VersionId Version), ObjectDescription>? listed = await TryListAsync();
        if (error != ObjectError.None || listed is null)
        {
            throw _world.Fail($"The change log ({error}) or the versions cannot be read {when}.");
        }

        Excuse.LateFollower.UseIf(_first is not null);
        (string Key, VersionId Version)[] compared = _first is null
            ? [.. listed.Keys.Union(_last.Keys)]
            : [.. listed.Keys.Union(_first.Keys).Where(id => Show(listed.GetValueOrDefault(id)) != Show(_first.GetValueOrDefault(id)))];
        string[] wrong =
        [
            .. from id in compared
               let held = listed.TryGetValue(id, out ObjectDescription? version) ? KindOf(version.IsDeleteMarker) : "gone"
               let told = !_last.TryGetValue(id, out ObjectChange? change) ? "unknown"
                   : change.IsRemoval ? "gone"
                   : KindOf(change.IsDeleteMarker)
               where held != told
               select $"{id.Key} {id.Version} is {held} in the store and {told} in the log",
        ];
        if (wrong.Length > 0)
        {
            throw _world.Fail($"The change log does not lead to what the store holds {when}.\n{string.Join('\n', wrong)}");
        }
    }

    private static string KindOf(bool isMarker) => isMarker ? "a marker" : "an object";

    private static string Show(ObjectDescription? version) =>
        version is null ? "gone" : $"{KindOf(version.IsDeleteMarker)} {version.ETag}";

    private async Task TakeInAsync()
    {
        ObjectResult<ChangeFollower> taken = await access.CallAsync(store => store.Changes.FollowAsync(Follower, CancellationToken.None));
        _position = taken.Value?.Position;
        workload.Outcomes.Count("follow", taken.Error.ToString());
    }

    private async Task TryBeginAsync()
    {
        await (_position is null ? TakeInAsync() : Task.CompletedTask);
        _first = _position is null ? null : await TryListAsync();
    }

    private async Task<Dictionary<(string Key, VersionId Version), ObjectDescription>?> TryListAsync()
    {
        ObjectResult<VersionPage> listed = await access.CallAsync(store => store.ListVersionsAsync(
            new VersionQuery { Bucket = StoreWorkload.Bucket, Limit = 1000, IsStrict = true }, CancellationToken.None));
        return listed.IsOk ? listed.Value.Versions.ToDictionary(version => (version.Key, version.Version)) : null;
    }

    private async Task ReadAndConfirmAsync()
    {
        await ReadPageAsync();
        if (_random.Chance(0.3))
        {
            long position = _position!.Value;
            await access.CallAsync(store => store.Changes.ConfirmAsync(Follower, position, CancellationToken.None));
        }
    }

    private async Task<(ObjectError Error, int Count)> ReadPageAsync()
    {
        long after = _position!.Value;
        ObjectResult<ChangePage> page = await access.CallAsync(
            store => store.Changes.ReadAsync(Follower, after, CancellationToken.None));
        workload.Outcomes.Count("read changes", page.Error.ToString());
        if (page.Error == ObjectError.NoSuchDocument)
        {
            throw _world.Fail("The change log has forgotten its follower.");
        }

        if (!page.IsOk)
        {
            Excuse.ChangeLogUnavailable.Use();
            return (page.Error, 0);
        }

        foreach (ObjectChange change in page.Value.Changes)
        {
            if (!workload.Keys.Contains(change.Key))
            {
                OtherChange(change);
            }
            else if (!_last.TryGetValue((change.Key, change.Version), out ObjectChange? known)
                || known.Ballot < change.Ballot)
            {
                _last[(change.Key, change.Version)] = change;
            }
        }

        _position = page.Value.Position;
        return (ObjectError.None, page.Value.Changes.Count);
    }
}
