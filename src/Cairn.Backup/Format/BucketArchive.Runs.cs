using System.Runtime.ExceptionServices;
using System.Security.Cryptography;

namespace Cairn.Backup.Format;

/// <summary>The run files. Each run has an original, which is named by its number, and a copy with a random name.</summary>
public sealed partial class BucketArchive
{
    private const int HeaderBytes = 16;

    /// <summary>Far above any run: a foreign file of that name is not read whole.</summary>
    private const int MaxRunBytes = 64 << 20;

    /// <summary>A rival needs only one request to withdraw, so a few seconds of waiting are enough.</summary>
    private const int MaxRivalChecks = 10;

    private static readonly TimeSpan RivalDelay = TimeSpan.FromMilliseconds(300);

    private static ReadOnlySpan<byte> Magic => "CAIRNBK\u0001"u8;

    /// <summary>The numbers of all runs, rising.</summary>
    public async Task<long[]> ListRunsAsync(CancellationToken cancellationToken) =>
        [.. (await ListRunFilesAsync("", cancellationToken)).Select(name => FindNumber(name)!.Value).Distinct()];

    public async Task<BackupRun?> FindNewestRunAsync(CancellationToken cancellationToken) =>
        await ListRunsAsync(cancellationToken) is [.., var newest] ? await ReadRunAsync(newest, cancellationToken) : null;

    /// <summary>Reads a run from its original file, or else from its copy.</summary>
    public async Task<BackupRun> ReadRunAsync(long number, CancellationToken cancellationToken)
    {
        string original = RunFolder + FormatNumber(number);
        string[] names = await ListRunFilesAsync(FormatNumber(number), cancellationToken);
        if (names.Length == 0)
        {
            throw new BackupException($"The backup has no file {original}. Use 'cairn backup list' to see the available runs.");
        }

        ExceptionDispatchInfo? problem = null;
        foreach (string name in names)
        {
            try
            {
                if (await TryReadRunFileAsync(name, original, cancellationToken) is { } run)
                {
                    return run with { SourceCopy = name == original ? null : name };
                }
            }
            catch (Exception failure) when (IsReadFailure(failure))
            {
                problem ??= ExceptionDispatchInfo.Capture(failure);
            }
        }

        problem?.Throw();
        string remedy = await ListRunsAsync(cancellationToken) is [var first, .., var newest] && first < number && newest == number
            ? $"To use the previous run instead, move {string.Join(" and ", names)} out of the backup."
            : "Replace the file with an intact one, or start a new backup in another location.";
        throw new BackupException($"{names[0]} is damaged, truncated or has been replaced, and has no intact copy. {remedy}");
    }

    /// <summary>Fails if the newest run was written with another key. Damage is not looked for.</summary>
    public async Task CheckKeyAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await FindNewestRunAsync(cancellationToken);
        }
        catch (BackupException damage) when (!damage.IsKeyWrong)
        {
            // The run of this bucket reports the damage, which must not keep the other buckets from being saved.
        }
    }

    /// <summary>Returns a warning if there are packs of a later run, whose run files may have been lost. Otherwise, returns null.</summary>
    public async Task<string?> FindLaterRunWarningAsync(BackupRun newest, CancellationToken cancellationToken) =>
        await files.ListAsync(PackFolder + FormatNumber(newest.Number + 1), cancellationToken).AnyAsync(cancellationToken)
            ? $"The backup ends with run {newest.Number} at {BackupTime.Format(newest.Time)}, but it has packs of a later run. "
                + $"Either that run has not finished, or its files are missing from {RunFolder}."
            : null;

    /// <summary>Makes a run the newest one, and reads it back.</summary>
    /// <remarks>
    /// Steps: (1) write the copy; (2) list the runs, and withdraw the copy if another writer has this number or a later one; (3) write
    /// the original; (4) list again.
    /// Concurrency: each of two writers writes before it lists, so at least one sees the other, and at most one reaches step 3. This
    /// needs no conditional write. The condition in step 3 excludes writers of earlier releases, which skip the first two steps.
    /// Failure: a writer that is killed after step 1 leaves a complete run, on which the next writer builds.
    /// </remarks>
    internal async Task CommitAsync(BackupRun run, CancellationToken cancellationToken)
    {
        string original = RunFolder + FormatNumber(run.Number);
        string copy = $"{original}{CopySuffix}-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        byte[] content = BackupJson.Encode(run, BackupJson.Default.BackupRun);
        byte[] file = [.. Magic, .. key.Id, .. new byte[content.Length + BackupKey.OverheadBytes]];
        key.Seal(original, HeaderBytes, content, file.AsSpan(HeaderBytes));

        await files.PutAsync(copy, file, cancellationToken); // (1)
        try
        {
            await ReadBackAsync(copy, file, cancellationToken);
            await ExcludeRivalsAsync(run, copy, cancellationToken); // (2)
        }
        catch (BackupException)
        {
            await files.DeleteAsync(copy, cancellationToken);
            throw;
        }

        if (!await files.TryCreateAsync(original, file, cancellationToken)) // (3)
        {
            await files.DeleteAsync(copy, cancellationToken);
            throw Concurrent();
        }

        // A later run may have been built on the copy of a rival, so a pruning must not go on to delete that rival's packs.
        if ((await ListRunsAsync(cancellationToken)).LastOrDefault() > run.Number) // (4)
        {
            throw Concurrent();
        }

        await ReadBackAsync(original, file, cancellationToken);
    }

    /// <summary>Describes each file of a run that is damaged or missing.</summary>
    internal async Task<List<string>> FindDamagedRunFilesAsync(BackupRun run, CancellationToken cancellationToken)
    {
        string original = RunFolder + FormatNumber(run.Number);
        string[] names = await ListRunFilesAsync(FormatNumber(run.Number), cancellationToken);
        List<string> problems = [];
        if (!names.Contains(original))
        {
            problems.Add($"{original} is missing from the backup.");
        }
        else if (names.Length == 1)
        {
            problems.Add($"The copy of {original} is missing from the backup.");
        }

        foreach (string name in names)
        {
            byte[]? file = await files.ReadAsync(name, 0, MaxRunBytes, cancellationToken);
            if (TryOpenRun(original, file) is null)
            {
                problems.Add($"{name} is damaged, truncated or has been replaced.");
            }
        }

        return problems;
    }

    private static BackupException Concurrent() =>
        new("Another command wrote to this backup concurrently. The backup is intact. Run only one command on it at a time.");

    private async Task ExcludeRivalsAsync(BackupRun run, string copy, CancellationToken cancellationToken)
    {
        for (int check = 1; ; check++)
        {
            // Pruning frees the names of old runs, so a writer that stood still may find its number free. The later runs show that.
            string[] names = [.. (await ListRunFilesAsync("", cancellationToken)).Where(name => FindNumber(name) >= run.Number)];
            if (!names.Contains(copy))
            {
                throw new BackupException($"The backup storage accepted {copy} but does not list it. Check the storage.");
            }

            if (names.Length == 1)
            {
                break;
            }

            // If two writers see each other, the one with the first name waits for the other to withdraw.
            if (names[0] != copy || FindNumber(names[^1]) > run.Number || check == MaxRivalChecks)
            {
                throw Concurrent();
            }

            await Task.Delay(RivalDelay, cancellationToken);
        }

        // The previous run was known only from a copy, whose writer may have lost to another one since.
        if (run.SourceCopy is not null && (await ReadRunAsync(run.Number - 1, cancellationToken)).SourceCopy != run.SourceCopy)
        {
            throw Concurrent();
        }
    }

    /// <summary>Lists the run files by number, each original before its copies.</summary>
    private async Task<string[]> ListRunFilesAsync(string prefix, CancellationToken cancellationToken) => await files
        .ListAsync(RunFolder + prefix, cancellationToken)
        .Select(file => file.Name)
        .Where(name => RunName().IsMatch(name.AsSpan(RunFolder.Length)))
        .Order(StringComparer.Ordinal).ToArrayAsync(cancellationToken);

    /// <summary>Returns null if the file is damaged.</summary>
    private async Task<BackupRun?> TryReadRunFileAsync(string name, string original, CancellationToken cancellationToken)
    {
        byte[] file = await files.ReadAsync(name, 0, MaxRunBytes, cancellationToken) ?? [];
        if (TryOpenRun(original, file) is { } content)
        {
            return BackupJson.Decode(content, BackupJson.Default.BackupRun, name);
        }

        if (file.Length < HeaderBytes || !file.AsSpan().StartsWith(Magic[..^1]))
        {
            return null;
        }

        if (!file.AsSpan().StartsWith(Magic))
        {
            throw new BackupException($"{name} has format version {file[Magic.Length - 1]}, which is not supported. "
                + "Use the version of Cairn that wrote it.");
        }

        // If the key opens the block, only the id in the header is damaged.
        if (!file.AsSpan(Magic.Length).StartsWith(key.Id) && key.TryOpen(original, HeaderBytes, file.AsSpan(HeaderBytes)) is null)
        {
            throw new BackupException($"The key is wrong: {name} was written with a different key. Provide this backup's encryption key.")
            {
                IsKeyWrong = true,
            };
        }

        return null;
    }

    private byte[]? TryOpenRun(string original, ReadOnlySpan<byte> file) =>
        file.StartsWith(Magic) && file[Magic.Length..].StartsWith(key.Id) ? key.TryOpen(original, HeaderBytes, file[HeaderBytes..]) : null;
}
