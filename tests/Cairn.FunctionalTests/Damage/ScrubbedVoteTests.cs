using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The files with the layout are damaged while the node runs.</summary>
public sealed class ScrubbedVoteTests
{
    [Fact]
    public async Task Scrub_restores_the_vote_from_memory_although_both_files_are_damaged()
    {
        using StoreFolder folder = new(driveCount: 1);
        Transcript transcript = new();
        await using RunningNode node = await RunningNode.StartAsync(folder, transcript, isHurried: true);
        CancellationToken token = TestContext.Current.CancellationToken;
        string path = Path.Combine(folder.Drives[0], "documents", "agreement");
        byte[] original = await File.ReadAllBytesAsync(path, token);
        await File.WriteAllTextAsync(path, "damaged", token);
        await File.WriteAllTextAsync(path + ".new", "damaged", token);

        await Waiting.UntilAsync(async () =>
            transcript.Warnings.Any(line => line.Contains("documents/agreement", StringComparison.Ordinal))
            && (await File.ReadAllBytesAsync(path, token)).SequenceEqual(original)
                ? null
                : "The vote is not restored.");
    }
}
