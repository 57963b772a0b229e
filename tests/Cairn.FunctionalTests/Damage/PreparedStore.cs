using System.Diagnostics;
using System.Text.RegularExpressions;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A store that is filled once, and put back as its node left it before each case.</summary>
/// <remarks>
/// Concurrency: one case at a time. All cases use the same folder, because the store remembers the paths of its drives.
/// </remarks>
internal sealed class PreparedStore : IDisposable
{
    /// <summary>Longer than the period in which drives exchange their marks, and than the delay of a commit.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1.5);

    public PreparedStore(int driveCount, Random random)
    {
        Folder = new StoreFolder(driveCount);
        Contents = new StoreContents(Folder.Root, random);

        // A node generates no master key if the temporary folder has a file system of its own.
        byte[] key = new byte[32];
        random.NextBytes(key);
        Directory.CreateDirectory(Folder.State);
        File.WriteAllText(Path.Combine(Folder.State, ".cairn-master-keys"), $"main:{Convert.ToBase64String(key)}\n");
    }

    public StoreFolder Folder { get; }

    public StoreContents Contents { get; }

    public RootCredential Root { get; private set; } = null!;

    /// <summary>The files at several moments, from the first to the last.</summary>
    public List<FolderImage> Images { get; } = [];

    public FolderImage Image => Images[^1];

    public bool HasParity => Folder.DriveNames.Length > 1;

    public async Task WriteAndStopAsync(int round)
    {
        await using (RunningNode node = await RunningNode.StartAsync(Folder, new Transcript(), isHurried: false))
        {
            Root = node.Root;
            CredentialsFile.NoteShown(Path.Combine(Folder.State, ".cairn-credentials"));
            await Contents.WriteRoundAsync(node.Client, round);
            await Waiting.UntilAsync(node.FindAilmentAsync);
        }

        AddImage();
    }

    /// <summary>Writes a round to the real executable, and ends it with SIGKILL.</summary>
    /// <remarks>
    /// The node is idle by then. Otherwise its last writes could lack a shard, and further damage could exceed their parity.
    /// </remarks>
    public async Task WriteAndKillAsync(int round)
    {
        using Process process = Folder.StartProcess("server");
        try
        {
            Task<string> log = process.StandardError.ReadToEndAsync();
            string summary = "";
            while (!summary.Contains("Ready after", StringComparison.Ordinal))
            {
                string? line = await process.StandardOutput.ReadLineAsync().WaitAsync(2 * Waiting.Limit);
                if (line is null)
                {
                    Assert.Fail($"The node does not start: {await log}");
                }

                summary += line + "\n";
            }

            using StoreClient client = new(Regex.Match(summary, @"http://127\.0\.0\.1:\d+").Value, Root);
            await Contents.WriteRoundAsync(client, round, halfway: () => Images.Add(FolderImage.Read(Folder.Root, "log-*")));
            await Waiting.UntilAsync(FindActivityAsync);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
        }

        AddImage();
    }

    public void Dispose() => Folder.Dispose();

    private Task<string?> FindActivityAsync() => Task.FromResult(
        Directory.GetFiles(Folder.Root, "log-*", SearchOption.AllDirectories)
            .Where(log => DateTime.UtcNow - File.GetLastWriteTimeUtc(log) < QuietTime)
            .Select(log => $"The idle node keeps writing to {log}.")
            .FirstOrDefault());

    private void AddImage()
    {
        Images.Add(FolderImage.Read(Folder.Root));
        Contents.ReadPacks(Image);
    }
}
