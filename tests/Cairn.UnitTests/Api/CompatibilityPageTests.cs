using Cairn.S3.Routing;
using Xunit;

namespace Cairn.UnitTests.Api;

/// <summary>Method: the page's handwritten part against the tables of the source.</summary>
public sealed class CompatibilityPageTests
{
    [Fact]
    public void Page_names_every_header_and_parameter_that_is_ignored_or_refused()
    {
        string page = File.ReadAllText(Path.Combine(FindRoot(), "docs", "reference", "s3.md"));
        Assert.All(
            KnownInputs.Ignored,
            ignored => Assert.Contains($"| `{ignored.Name}` | {ignored.Reason} |", page, StringComparison.Ordinal));
        Assert.All(
            KnownInputs.Refused, refusal => Assert.Contains($"`{refusal.Name}`", page, StringComparison.Ordinal));
    }

    private static string FindRoot()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Cairn.slnx")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new InvalidOperationException("The tests run outside the repository.");
    }
}
