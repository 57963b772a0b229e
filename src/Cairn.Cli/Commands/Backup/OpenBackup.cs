using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cli.Commands.Backup;

/// <summary>A backup that a command works on, bucket by bucket.</summary>
internal sealed class OpenBackup(string command, string place, IBackupFiles files, BackupKey key)
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Null for a folder.</summary>
    public S3Location? Side { get; init; }

    public string Place => place;

    /// <summary>Names this backup among the followers of a store.</summary>
    public string Owner => key.Name(place);

    public BucketArchive Open(string bucket) => new(files, key, bucket);

    public Task<string[]> ListBucketsAsync(CancellationToken cancellationToken) => BucketArchive.ListBucketsAsync(files, cancellationToken);

    /// <summary>The named buckets, or else all that the backup has.</summary>
    public async Task<string[]> ChooseAsync(string[]? named, CancellationToken cancellationToken) => named is [_, ..] ? named
        : await ListBucketsAsync(cancellationToken) is [_, ..] all ? all
        : throw new BackupException($"There is no backup in {place}.");

    /// <summary>Reads the run of a number, or the newest one.</summary>
    public async Task<BackupRun> ReadRunAsync(BucketArchive archive, long? number, CancellationToken cancellationToken) =>
        number is not null
            ? await archive.ReadRunAsync(number.Value, cancellationToken)
            : await archive.FindNewestRunAsync(cancellationToken)
                ?? throw new BackupException($"There is no backup of this bucket in {place}. 'cairn backup list' shows its buckets. "
                + $"To restore a whole-store backup ({BucketArchive.WholeStore}), use 'cairn server --restore-from'.");

    /// <summary>Reads a run like <see cref="ReadRunAsync"/>, and warns if a newer one may have been lost.</summary>
    public async Task<BackupRun> ReadRunToRestoreAsync(BucketArchive archive, long? number, CancellationToken cancellationToken)
    {
        BackupRun run = await ReadRunAsync(archive, number, cancellationToken);
        if (number is null && await archive.FindLaterRunWarningAsync(run, cancellationToken) is { } warning)
        {
            Console.Error.WriteLine($"cairn {command}: {archive.Bucket}: {warning}");
        }

        return run;
    }

    /// <summary>Does a piece of work for each bucket, with a line of progress. A bucket that fails does not stop the others.</summary>
    /// <param name="buckets">Their names.</param>
    /// <param name="work">Returns the line that sums it up.</param>
    /// <returns>The exit code: a failure counts before findings.</returns>
    public async Task<int> ForEachAsync(IEnumerable<string> buckets, Func<BucketArchive, BackupProgress, Task<string>> work)
    {
        List<int> codes = [];
        foreach (string bucket in buckets)
        {
            try
            {
                BackupProgress progress = new(message => Console.WriteLine(SafeText.Of(message)));
                Task<string> summary = work(Open(bucket), progress);
                using (ProgressLine line = new(Console.Error, Console.IsErrorRedirected))
                {
                    while (!await summary.EndsWithinAsync(ProgressPeriod, TimeProvider.System))
                    {
                        line.Show($"{bucket}: {progress.KeyCount} keys scanned; {progress.Describe()} so far");
                    }
                }

                Console.WriteLine($"{bucket}: {SafeText.Of(await summary)}");
                codes.Add(progress.FailureCount + progress.DamagedCopyCount > 0 ? ExitCodes.Findings : ExitCodes.Success);
            }
            catch (Exception failure) when (failure is BackupException or UnauthorizedAccessException
                || (failure is not OperationCanceledException && RemoteCall.IsServerFailure(failure)))
            {
                codes.Add(Fail($"{bucket}: ", failure));
            }
        }

        return codes.Where(code => code != ExitCodes.Success).DefaultIfEmpty(ExitCodes.Success).Min();
    }

    public int Fail(string subject, Exception failure)
    {
        bool isSilent = failure is HttpRequestException or TimeoutException or OperationCanceledException;
        string cause = isSilent ? $"The store at --endpoint is not responding: {failure.Message}" : failure.Message;
        Console.Error.WriteLine(SafeText.Of($"cairn {command}: {subject}{cause}"));
        return isSilent ? ExitCodes.Unavailable : ExitCodes.Failure;
    }
}
