using System.Collections.Concurrent;
using System.Text;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>A bucket with a change log, whose clock moves a second with each change. Contents are texts, in blocks of 40 bytes.</summary>
internal sealed class MemoryBucket(KillSwitch kill, string name = "photos") : IBucket
{
    public const string Enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly List<ChangeReport> _log = [];

    public string Name => name;

    public bool Exists { get; set; }

    public DateTimeOffset Now { get; private set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public DateTimeOffset Created { get; set; } = DateTimeOffset.UnixEpoch;

    public Dictionary<string, string> Settings { get; } = [];

    public List<string?> WrittenSettings { get; } = [];

    public ConcurrentDictionary<string, long> Followers { get; } = new();

    public HashSet<string> Unreadable { get; } = [];

    /// <summary>Versions with these contents are listed and described, but cannot be downloaded.</summary>
    public HashSet<string> LostContents { get; } = [];

    /// <summary>The ETag of all new versions, as behind some gateways. By default, it is the digest of the content.</summary>
    public string? FixedETag { get; set; }

    /// <summary>Reading this key ends a run.</summary>
    public string? Failing { get; set; }

    /// <summary>Runs once, after a listing and before the first read.</summary>
    public Action? BeforeRead { get; set; }

    /// <summary>Each version as a line, oldest first within a key.</summary>
    public string[] Describe(bool withVersions) =>
    [
        .. _entries.GroupBy(entry => entry.Listed.Key).OrderBy(key => key.Key, StringComparer.Ordinal)
            .SelectMany(key => withVersions ? key : key.TakeLast(1).Where(entry => !entry.Listed.IsDeleteMarker))
            .Select(entry => $"{entry.Listed.Key}={entry.Content ?? "marker"}{string.Concat(entry.Headers.Values)}"),
    ];

    public TimeSpan Step { get; set; } = TimeSpan.FromSeconds(1);

    public DateTimeOffset Tick() => Now += Step;

    /// <summary>Without content it deletes.</summary>
    public void Write(string key, string? content, Dictionary<string, string>? headers = null)
    {
        lock (_lock)
        {
            Tick();
            string id = Settings.ContainsKey("versioning") ? $"v{Now.Ticks + _entries.Count}" : "null";
            _entries.RemoveAll(entry => entry.Listed.Key == key && entry.Listed.Id == id);
            if (content is not null || id != "null")
            {
                _entries.Add(new(new(key, id, Now, content is null, content?.Length ?? 0, ETagOf(content)), content, headers ?? []));
            }

            Note(content is not null ? "put" : id == "null" ? "remove" : "delete-marker", key, id);
        }
    }

    /// <summary>Adds a version as another store hands it over: S3 shows its UUID, and the log an internal id.</summary>
    public void Replicate(string key, string content, Guid id) =>
        _entries.Add(new(new(key, id.ToString(), Tick(), false, content.Length, ETagOf(content)), content, []));

    /// <summary>Adds a version with a date of another year, as a migration or a wrong clock does.</summary>
    public void Import(string key, string content, int years)
    {
        string id = Settings.ContainsKey("versioning") ? Guid.NewGuid().ToString() : "null";
        _entries.Add(new(new(key, id, Tick().AddYears(years), false, content.Length, ETagOf(content)), content, []));
        Followers.Clear();
    }

    /// <summary>Returns an action that puts the present objects back with their dates, as a restore of the store does.</summary>
    public Action TakeSnapshot()
    {
        Entry[] saved = [.. _entries];
        return () =>
        {
            _entries.Clear();
            _entries.AddRange(saved);
            Followers.Clear();
        };
    }

    /// <summary>Gives a version other tags, or purges it.</summary>
    public void Amend(Random random, bool isPurged)
    {
        if (_entries.Count > 0 && random.Next(_entries.Count) is var index && _entries[index] is { Content: not null } entry)
        {
            Tick();
            _entries[index] = entry with { Headers = new() { ["x-amz-tagging"] = $"+{Now.Ticks}" } };
            _entries.RemoveRange(index, isPurged ? 1 : 0);
            Note(isPurged ? "remove" : "put", entry.Listed.Key, Guid.TryParse(entry.Listed.Id, out Guid origin)
                ? new VersionId(new VersionOrigin(origin, entry.Listed.ModifiedAt).Birth).ToString()
                : entry.Listed.Id);
        }
    }

    public Task<bool> ExistsAsync(CancellationToken cancellationToken) => Task.FromResult(Exists);

    public Task CreateAsync(CancellationToken cancellationToken) => Do(() => Exists = true);

    public Task<DateTimeOffset> ReadCreationAsync(CancellationToken cancellationToken) => Task.FromResult(Created);

    public Task<Dictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken) => Do(() => Settings.ToDictionary());

    public Task PutSettingAsync(string setting, string? document, CancellationToken cancellationToken) => Do(() =>
    {
        WrittenSettings.Add(document);
        return Settings[setting] = document!;
    });

    public IAsyncEnumerable<S3ListedVersion> ListAsync(string prefix, bool isFewWanted, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _entries.Select(entry => entry.Listed).Where(listed => listed.Key.StartsWith(prefix, StringComparison.Ordinal)).Reverse()
                .OrderBy(listed => Convert.ToHexString(Encoding.UTF8.GetBytes(listed.Key)), StringComparer.Ordinal)
                .ToArray().ToAsyncEnumerable();
        }
    }

    public async Task<Dictionary<string, string>?> ReadAsync(
        S3ListedVersion version, Func<ReadOnlyMemory<byte>, Task>? takeBlock, CancellationToken cancellationToken)
    {
        Entry? found = await Do(() =>
        {
            BeforeRead?.Invoke();
            BeforeRead = null;
            if (version.Key == Failing)
            {
                throw new TimeoutException();
            }

            bool isLost = LostContents.Any(content => ETagOf(content) == version.ETag);
            bool isRefused = Unreadable.Contains(version.Key) || (takeBlock is not null && isLost);
            return isRefused ? throw new RefusedException("no key") : _entries.Find(one => one.Listed == version);
        });
        foreach (byte[] block in Encoding.ASCII.GetBytes(found?.Content ?? "").Chunk(40))
        {
            await (takeBlock?.Invoke(block) ?? Task.CompletedTask);
        }

        return found?.Headers;
    }

    public Task<byte[]?> FindContentAsync(string key, CancellationToken cancellationToken) => Do(() =>
        _entries.FindLast(entry => entry.Listed.Key == key)?.Content is { } text ? Encoding.ASCII.GetBytes(text) : null);

    public async Task PutAsync(
        string key, Dictionary<string, string> headers, long size, IAsyncEnumerable<byte[]> blocks, CancellationToken cancellationToken)
    {
        kill.Step();
        Write(key, string.Concat(await blocks.Select(block => Encoding.ASCII.GetString(block)).ToArrayAsync(cancellationToken)), headers);
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        kill.Step();
        Write(key, content: null);
        return Task.CompletedTask;
    }

    public Task<long?> TryFollowAsync(string follower, CancellationToken cancellationToken) =>
        Do(() => (long?)Followers.GetOrAdd(follower, _log.Count));

    public Task<ChangesReport?> TryReadChangesAsync(string follower, long position, CancellationToken cancellationToken) => Do(() =>
    {
        ChangeReport[] page = [.. _log.Skip((int)position).Take(3)];
        return Followers.GetValueOrDefault(follower, long.MaxValue) > position
            ? null
            : new ChangesReport { Position = position + page.Length, IsEnd = page.Length == 0, Changes = [.. page.Reverse(), .. page] };
    });

    public Task ConfirmAsync(string follower, long position, CancellationToken cancellationToken) =>
        Do(() => Followers[follower] = position);

    public Task EndFollowingAsync(string follower, CancellationToken cancellationToken) => Do(() => Followers.TryRemove(follower, out _));

    private string ETagOf(string? content) => content is null ? "" : FixedETag ?? S3Client.ComputeETag(Encoding.ASCII.GetBytes(content));

    // Like the store, it keeps no log while nobody follows.
    private void Note(string kind, string key, string id) => _log.AddRange(
        Followers.IsEmpty ? [] : [new ChangeReport { Time = Now, Kind = kind, Bucket = name, Key = key, Version = id, Ballot = "" }]);

    private Task<T> Do<T>(Func<T> step)
    {
        kill.Step();
        lock (_lock)
        {
            return Task.FromResult(step());
        }
    }

    private sealed record Entry(S3ListedVersion Listed, string? Content, Dictionary<string, string> Headers);
}
