using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class FileQueryTests
{
    [Fact]
    public async Task Queries_on_random_files_agree_with_PyArrow_with_and_without_pruning() => Assert.Contains(
        "20000 cases without a difference", await AnalystScript.RunAsync("files.py"), StringComparison.Ordinal);
}
