using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>What a release has stored opens whole, and can be gone on with.</summary>
/// <remarks>
/// Method: drives as that release left them (make.sh) are opened by this build; every version is read back and compared with
/// the manifest that the release wrote; then an upload that it began is finished. Drives remember where they are, so all kinds
/// use the same folder and run one after the other.
/// </remarks>
[Trait("suite", "release")]
public sealed class ReleasedStoresTests
{
    /// <summary>The samples of this repository, and those in the directory that CAIRN_MORE_SAMPLES names.</summary>
    public static TheoryData<string, string> Samples()
    {
        string? more = Environment.GetEnvironmentVariable("CAIRN_MORE_SAMPLES");
        string[] roots = [RepositoryFolder.Source("Releases"), .. string.IsNullOrEmpty(more) ? [] : (string[])[more]];
        IEnumerable<(string Folder, string Kind)> samples =
            from folder in roots.SelectMany(Directory.GetDirectories)
            from kind in (string[])["node", "cluster", "log", "grown"]
            where File.Exists(Path.Combine(folder, $"{kind}.tar.xz"))
            select (Path.GetFullPath(folder), kind);
        return [.. samples.DistinctBy(sample => (Path.GetFileName(sample.Folder), sample.Kind))];
    }

    /// <summary>The release and the kind of every sample in this repository.</summary>
    public static TheoryData<string, string> OwnSamples()
    {
        IEnumerable<(string Release, string Kind)> samples =
            from folder in Directory.GetDirectories(RepositoryFolder.Source("Releases"))
            from manifest in Directory.GetFiles(folder, "*.json")
            select (Path.GetFileName(folder), Path.GetFileNameWithoutExtension(manifest));
        return [.. samples.Order()];
    }

    [Theory]
    [MemberData(nameof(OwnSamples))]
    public async Task Store_of_a_release_is_read_back_without_a_difference(string release, string kind)
    {
        ProgramResult result = await RunAsync("check.sh", release, kind);
        Assert.Contains($"{release} {kind}: ok: 24 versions read back, 0 differences", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Store_of_a_release_grows_to_eight_shards_and_survives_the_loss_of_four(string folder, string kind)
    {
        ProgramResult result = await RunAsync("grow.sh", folder, kind);
        Assert.Equal(
            ((int[])[24, 24, 23, 24]).Select(versions => $"ok: {versions} versions read back, 0 differences"),
            result.Lines.Where(line => line.StartsWith("ok:", StringComparison.Ordinal)));
    }

    private static async Task<ProgramResult> RunAsync(string script, string sample, string kind)
    {
        using ScratchFolder home = new();
        Dictionary<string, string> environment = new() { ["PATH"] = $"{InstalledPrograms.CurrentFolder}:/usr/bin:/bin" };
        ForeignProgram program = new(RepositoryFolder.Source("Releases", script), home.Location, environment);
        return await program.CallAsync(CairnExecutable.FilePath, sample, kind);
    }
}
