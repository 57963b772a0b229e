using Cairn.Testing;
using PublicApiGenerator;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

public sealed class PublicApiTests
{
    /// <summary>To approve a change, run this test with CAIRN_UPDATE_DOCS=1 and commit the file.</summary>
    [Fact]
    public void The_public_API_of_the_package_is_the_approved_one()
    {
        string path = Path.Combine(PackageContext.ProjectFolder, "PublicApi.txt");
        string api = typeof(CairnServer).Assembly.GeneratePublicApi(new() { IncludeAssemblyAttributes = false }).TrimEnd() + "\n";
        if (Environment.GetEnvironmentVariable("CAIRN_UPDATE_DOCS") == "1")
        {
            File.WriteAllText(path, api);
        }

        Assert.Equal(File.ReadAllText(path), api);
        Assert.DoesNotMatch(@"\bCairn\.(?!Testing\b)", api);
    }
}
