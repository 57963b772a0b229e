using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>Writers that overlap on a server without conditional writes. Each seed gives their requests other delays.</summary>
public sealed class BackupRaceTests
{
    private const int Writers = 3;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_writer_that_succeeded_loses_its_run()
    {
        int[] successes = await Task.WhenAll(Enumerable.Range(0, 300).Select(RaceAsync));
        Assert.Contains(1, successes);
    }

    /// <summary>Each writer appends its name to the summary of the run on which it builds. Returns how many succeeded.</summary>
    private static async Task<int> RaceAsync(int seed)
    {
        Random random = new(seed);
        MemoryFiles files = new(new KillSwitch()) { Overwrites = true, BeforeStep = () => Task.Delay(NextDelayMs(), Token) };
        BucketArchive archive = new(files, new BackupKey(BackupBench.Secret), "photos");
        string[] succeeded = [.. (await Task.WhenAll(Enumerable.Range(0, Writers).Select(TryWriteAsync))).OfType<string>()];

        string history = (await archive.FindNewestRunAsync(Token))?.Summary ?? "";
        Assert.True(succeeded.All(name => history.Contains(name, StringComparison.Ordinal)), $"Seed {seed} has lost a run: {history}");
        await new RunDraft(archive, (await archive.ListRunsAsync(Token)).LastOrDefault() + 1).CommitAsync(BackupRun.None, Token);
        return succeeded.Length;

        int NextDelayMs()
        {
            lock (random)
            {
                return 1 << random.Next(7);
            }
        }

        async Task<string?> TryWriteAsync(int writer)
        {
            try
            {
                BackupRun run = await archive.FindNewestRunAsync(Token) ?? BackupRun.None;
                await new RunDraft(archive, run.Number + 1).CommitAsync(run with { Summary = $"{run.Summary}<{writer}>" }, Token);
                return $"<{writer}>";
            }
            catch (BackupException)
            {
                return null;
            }
        }
    }
}
