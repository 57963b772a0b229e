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
    [Theory]
    [InlineData("acf2481", "node")]
    [InlineData("acf2481", "cluster")]
    [InlineData("acf2481", "log")]
    [InlineData("acf2481", "grown")]
    public async Task Store_of_a_release_is_read_back_without_a_difference(string release, string kind)
    {
        using ScratchFolder home = new();
        ForeignProgram check = new(RepositoryFolder.Source("Releases", "check.sh"), home.Location, new Dictionary<string, string>
        {
            ["PATH"] = $"{InstalledPrograms.CurrentFolder}:/usr/bin:/bin",
        });
        ProgramResult result = await check.CallAsync(CairnExecutable.FilePath, release, kind);
        Assert.Contains($"{release} {kind}: ok: 24 versions read back, 0 differences", result.Output, StringComparison.Ordinal);
    }
}
