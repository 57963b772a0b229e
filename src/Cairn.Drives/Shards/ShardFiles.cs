using System.Globalization;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Shards;

/// <summary>
/// Manages the shard files of a drive, and tracks those that have no row in the index yet ("unnamed" shards).
/// </summary>
/// <remarks>
/// Purpose: only this class knows where a shard's file is, and which files must not be mistaken for orphans.
/// Invariants: a file without a row is in <see cref="_unnamed"/>, is held by a reader, or is an orphan from an earlier
/// run. A name does not distinguish a file from one that was created later under that name. So a file is removed only
/// by the holder of its claim, or while creating a file with that name is blocked. Once the drive is closed, only its
/// final cleanup (TryTidyAsync) removes files, because a later removal could hit a file that the reopened drive has
/// created.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ShardFiles(IDriveFiles files, IWorkScheduler scheduler)
{
    public const string Root = "shards";

    public const int DirectoryCount = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<DataId, ShardClaim> _unnamed = [];
    private readonly DirectorySyncs?[] _directories = new DirectorySyncs?[DirectoryCount];
    private readonly bool[] _hasUnsyncedRemoval = new bool[DirectoryCount];

    // The number of scheduled or running removals of each file. No file with that name may be created until they end.
    private readonly Dictionary<DataId, int> _removing = [];
    private TaskCompletionSource? _removalsEnded;
    private bool _hasLeftover;
    private bool _isClosed;

    /// <summary>Shards that readers hold.</summary>
    public ShardHolds Holds { get; } = new();

    /// <summary>Called for files that could not be removed.</summary>
    public Action<DriveIoException> OnFault { get; init; } = static _ => { };

    public static string DirectoryOf(int directory) =>
        Root + "/" + directory.ToString("x2", CultureInfo.InvariantCulture);

    // The directory comes from the ID's lowest byte, which DataId.GroupByTime changes every few seconds.
    public static string PathOf(DataId data) => DirectoryOf(DirectoryIndex(data)) + "/" + data;

    public static bool TryParseName(string name, out DataId data)
    {
        data = default;
        if (name.Length != 32
            || !ulong.TryParse(name.AsSpan(0, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong clock)
            || !ulong.TryParse(name.AsSpan(16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong random))
        {
            return false;
        }

        data = new DataId(clock, random);
        return true;
    }

    /// <summary>Maps a shard's name to the name of its replacement file, and vice versa.</summary>
    /// <remarks>
    /// The result is an ordinary shard name in the same directory, so the sweep of every release removes a file that a
    /// crash leaves. No real shard has the highest bit of the clock set before the year 6429.
    /// </remarks>
    public static DataId ReplacementOf(DataId data) => new(data.Clock ^ (1UL << 63), data.Random);

    /// <summary>Creates the file of a new shard. It is unnamed until an accept refers to it.</summary>
    /// <param name="data">The shard.</param>
    /// <param name="expectedLength">The shard's length in bytes, or 0 if unknown.</param>
    /// <param name="cancellationToken">After a cancellation, the file may or may not exist.</param>
    /// <exception cref="DriveIoException">
    /// Busy while another caller writes or removes the shard. Io if a file already exists, even a sealed one without a
    /// referrer.
    /// </exception>
    public ValueTask<(IDriveFile File, ShardClaim Claim)> CreateAsync(
        DataId data, long expectedLength, CancellationToken cancellationToken) =>
        CreateAsync(new ShardClaim(data), expectedLength, cancellationToken);

    /// <summary>Creates a replacement file next to a shard's file.</summary>
    /// <exception cref="DriveIoException">Busy while another caller writes, replaces or removes the shard. Any other
    /// fault means that the device failed.</exception>
    public ValueTask<(IDriveFile File, ShardClaim Claim)> CreateReplacementAsync(
        DataId data, long length, CancellationToken cancellationToken) =>
        CreateAsync(new ShardClaim(data, isReplacement: true), length, cancellationToken);

    private async ValueTask<(IDriveFile File, ShardClaim Claim)> CreateAsync(
        ShardClaim claim, long length, CancellationToken cancellationToken)
    {
        DataId data = claim.Name;
        int directory = DirectoryIndex(data);
        if (Volatile.Read(ref _directories[directory]) is null)
        {
            await files.EnsureDirectoryAsync(DirectoryOf(directory), cancellationToken);
            Interlocked.CompareExchange(ref _directories[directory], new(files, DirectoryOf(directory)), null);
        }

        lock (_gate)
        {
            bool isUnderWay = _removing.ContainsKey(data)
                || _unnamed.GetValueOrDefault(data) is { IsSealed: false }
                || _unnamed.ContainsKey(ReplacementOf(data));
            if (isUnderWay || !_unnamed.TryAdd(data, claim))
            {
                throw isUnderWay
                    ? new DriveIoException(DriveFault.Busy, $"Shard {data} is being written or removed by another operation.")
                    : new DriveIoException(DriveFault.Io, $"Shard {data} already exists, but nothing references it.");
            }
        }

        try
        {
            if (data != claim.Data)
            {
                // A crash may have left a replacement file that the sweep has not reached yet.
                Volatile.Write(ref _hasUnsyncedRemoval[directory], true);
                await files.DeleteAsync(PathOf(data), cancellationToken);
            }

            IDriveFile file = await files.CreateAsync(PathOf(data), ShardLayout.FileSize(length), cancellationToken);
            claim.DirectoryTicket = _directories[directory]!.TakeTicket();
            return (file, claim);
        }
        catch
        {
            // An orphan may have blocked the creation, and the sweep may have skipped it because of this claim.
            Volatile.Write(ref _hasLeftover, true);
            Forget(data);
            throw;
        }
    }

    public ValueTask<IDriveFile> OpenAsync(DataId data, CancellationToken cancellationToken) =>
        files.OpenAsync(PathOf(data), cancellationToken);

    /// <summary>Makes the directory entry of a shard durable, and allows an accept to refer to the shard.</summary>
    /// <returns>False when the claim was lost: the file was removed, or the drive closed.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<bool> TrySealAsync(ShardClaim claim, long length)
    {
        await _directories[DirectoryIndex(claim.Data)]!.SyncAsync(claim.DirectoryTicket!);
        lock (_gate)
        {
            return IsHeld(claim) && claim.Seal(length);
        }
    }

    /// <summary>Makes the directory entry of a shard durable.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public ValueTask SyncDirectoryOfAsync(DataId data) =>
        files.SyncDirectoryAsync(DirectoryOf(DirectoryIndex(data)), CancellationToken.None);

    /// <summary>
    /// Blocks the creation and dropping of a file with the shard's name until the result is disposed.
    /// </summary>
    /// <returns>Null when the shard is being removed, or the claim was lost because the drive is closed.</returns>
    public ShardRemoval? TryBeginReplacing(ShardClaim claim)
    {
        lock (_gate)
        {
            if (!IsHeld(claim) || _removing.ContainsKey(claim.Data))
            {
                return null;
            }

            BeginRemoval(claim.Data);
            return new ShardRemoval(this, claim.Data);
        }
    }

    /// <summary>Renames a replacement over the file that it replaces. Durable after SyncDirectoryOfAsync.</summary>
    /// <exception cref="DriveIoException">The device failed. The rename may or may not have happened.</exception>
    public async ValueTask PutInPlaceAsync(ShardClaim claim)
    {
        await files.RenameAsync(PathOf(claim.Name), PathOf(claim.Data), CancellationToken.None);
        Forget(claim.Name);
    }

    /// <summary>Allows an accept to refer to a shard that has no file.</summary>
    /// <returns>False while it is being written, replaced or removed.</returns>
    public bool TryAdmitLost(DataId data, long length)
    {
        ShardClaim claim = new(data);
        claim.Seal(length);
        lock (_gate)
        {
            return !_removing.ContainsKey(data)
                && !_unnamed.ContainsKey(ReplacementOf(data))
                && (_unnamed.TryAdd(data, claim) || _unnamed[data].IsSealed);
        }
    }

    /// <summary>Finds a shard that waits for an accept.</summary>
    public ShardClaim? FindSealed(DataId data)
    {
        lock (_gate)
        {
            return _unnamed.GetValueOrDefault(data) is { IsSealed: true } claim ? claim : null;
        }
    }

    /// <summary>Lists the shards that wait for an accept.</summary>
    public ShardClaim[] ListSealed()
    {
        lock (_gate)
        {
            return [.. _unnamed.Values.Where(claim => claim.IsSealed)];
        }
    }

    /// <summary>Removes the file of a claim, unless the claim was lost.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask AbandonAsync(ShardClaim claim)
    {
        lock (_gate)
        {
            if (!IsHeld(claim))
            {
                return;
            }

            BeginRemoval(claim.Name);
        }

        try
        {
            await DeleteAsync(claim.Name);
        }
        finally
        {
            EndRemoval(claim.Name);
        }
    }

    /// <summary>Prevents accepts from referring to the shard, unless one already has.</summary>
    public void Revoke(DataId data) => Forget(data);

    /// <summary>
    /// Whether a file without a row is still needed, because its row is yet to be written or a reader holds it.
    /// </summary>
    public bool IsNeeded(DataId data)
    {
        lock (_gate)
        {
            return _unnamed.ContainsKey(data) || Holds.IsDeferred(data);
        }
    }

    /// <summary>Called once the shard has a durable row, which keeps the file alive from then on.</summary>
    public void MarkNamed(DataId data) => Forget(data);

    /// <summary>Ends a reader's hold.</summary>
    public void Release(DataId data)
    {
        if (Holds.Release(data))
        {
            StartRemoval(data);
        }
    }

    /// <summary>
    /// Removes a file in the background as soon as no reader holds it. A file that remains is an orphan for the next
    /// sweep.
    /// </summary>
    public void StartRemoval(DataId data)
    {
        if (Holds.TryDefer(data))
        {
            return;
        }

        lock (_gate)
        {
            if (_isClosed)
            {
                Volatile.Write(ref _hasLeftover, true);
                return;
            }

            BeginRemoval(data);
        }

        scheduler.Start(() => RemoveAsync(data));
    }

    /// <summary>
    /// Blocks the creation of a file with that name until the result is disposed, so that a check of the file stays
    /// valid.
    /// </summary>
    /// <returns>Null when it is being written or replaced, or the drive is closed.</returns>
    public ShardRemoval? TryBeginRemoval(DataId data)
    {
        lock (_gate)
        {
            if (_isClosed
                || _unnamed.GetValueOrDefault(data) is { IsSealed: false }
                || _unnamed.ContainsKey(ReplacementOf(data)))
            {
                return null;
            }

            BeginRemoval(data);
            return new ShardRemoval(this, data);
        }
    }

    /// <summary>
    /// Removes a file; open readers can still read it. Call this only between BeginRemoval and EndRemoval.
    /// </summary>
    /// <exception cref="DriveIoException">The device failed: the file may be an orphan now.</exception>
    public async ValueTask DeleteAsync(DataId data)
    {
        try
        {
            await files.DeleteAsync(PathOf(data), CancellationToken.None);
            Volatile.Write(ref _hasUnsyncedRemoval[DirectoryIndex(data)], true);
            Holds.NoteRemoved(data);
        }
        catch (DriveIoException)
        {
            Volatile.Write(ref _hasLeftover, true);
            throw;
        }
        finally
        {
            Forget(data);
        }
    }

    public void EndRemoval(DataId data)
    {
        lock (_gate)
        {
            int left = _removing[data] - 1;
            if (left > 0)
            {
                _removing[data] = left;
                return;
            }

            _removing.Remove(data);
            if (_removing.Count == 0)
            {
                _removalsEnded?.TrySetResult();
            }
        }
    }

    /// <summary>Removes a file of an earlier run, unless it is needed or has a row.</summary>
    /// <param name="data">The shard that the file belongs to.</param>
    /// <param name="hasRowAsync">Checks whether the shard has a row. It is called while creating the file is
    /// blocked.</param>
    /// <returns>Whether it was removed.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<bool> TryRemoveOrphanAsync(DataId data, Func<ValueTask<bool>> hasRowAsync)
    {
        lock (_gate)
        {
            if (IsNeeded(data))
            {
                return false;
            }

            BeginRemoval(data);
        }

        try
        {
            // A reader may hold a shard whose row was just deleted. The file is then removed when the hold ends.
            if (await hasRowAsync() || IsNeeded(data) || Holds.TryDefer(data))
            {
                return false;
            }

            await DeleteAsync(data);
            return true;
        }
        finally
        {
            EndRemoval(data);
        }
    }

    /// <summary>Prevents new removals, and completes when the running ones have ended.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            if (_removing.Count == 0)
            {
                return Task.CompletedTask;
            }

            _removalsEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _removalsEnded.Task;
        }
    }

    /// <summary>Cleans up a closed drive, so that the next start has no orphans to look for.</summary>
    /// <returns>Whether that succeeded.</returns>
    public async ValueTask<bool> TryTidyAsync()
    {
        DataId[] unnamed;
        lock (_gate)
        {
            unnamed = [.. _unnamed.Keys, .. Holds.ListDeferred()];
        }

        try
        {
            foreach (DataId data in unnamed)
            {
                await DeleteAsync(data);
            }

            for (int directory = 0; directory < DirectoryCount; directory++)
            {
                if (Volatile.Read(ref _hasUnsyncedRemoval[directory]))
                {
                    await files.SyncDirectoryAsync(DirectoryOf(directory), CancellationToken.None);
                }
            }

            return !Volatile.Read(ref _hasLeftover);
        }
        catch (DriveIoException e)
        {
            OnFault(e);
            return false;
        }
    }

    private async Task RemoveAsync(DataId data)
    {
        try
        {
            await DeleteAsync(data);
        }
        catch (DriveIoException e)
        {
            OnFault(e);
        }

        EndRemoval(data);
    }

    private bool IsHeld(ShardClaim claim) =>
        !_isClosed && ReferenceEquals(_unnamed.GetValueOrDefault(claim.Name), claim);

    // The caller holds _gate.
    private void BeginRemoval(DataId data) => _removing[data] = _removing.GetValueOrDefault(data) + 1;

    public static int DirectoryIndex(DataId data) => (int)(data.Random % DirectoryCount);

    private void Forget(DataId data)
    {
        lock (_gate)
        {
            _unnamed.Remove(data);
        }
    }
}
