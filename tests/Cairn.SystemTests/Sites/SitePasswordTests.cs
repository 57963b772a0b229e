using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Sites;

/// <summary>Sites without a secret of their own admit each other by the root password.</summary>
[Nodes(2)]
[Trait("suite", "system")]
public sealed class SitePasswordTests
{
    private const string Renewed = "the second password";

    [Fact]
    public async Task A_site_whose_password_was_renewed_admits_a_site_that_has_only_the_new_one()
    {
        using ScratchFolder folder = new();
        string file = Path.Combine(folder.Location, "password");
        await File.WriteAllTextAsync(file, "the first password");
        (int northPort, int southPort) = (FreePorts.Pick(), FreePorts.Pick());
        await using ProcessNode north = await StartAsync(SiteProcesses.EnvironmentOf("north", [northPort], northPort), file);
        await File.WriteAllTextAsync(file, Renewed);
        using S3Client here = Connect(north);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => here.CreateBucketAsync("shared", default)) is null);

        await using ProcessNode south = await StartAsync(SiteProcesses.EnvironmentOf("south", [southPort], southPort, northPort), file);
        using S3Client there = Connect(south);
        await here.PutObjectAsync("shared", "key", "text"u8.ToArray(), default);
        await Eventually.HoldsAsync(async () => await there.DescribeObjectAsync("shared", "key", default) is not null);
    }

    private static S3Client Connect(ProcessNode node) => new(TestEndpoint.Of(node).ToOptions() with { SecretKey = Renewed });

    private static Task<ProcessNode> StartAsync(Dictionary<string, string> environment, string passwordFile)
    {
        (environment["CAIRN_ROOT_PASSWORD"], environment["CAIRN_ROOT_PASSWORD_FILE"]) = ("", passwordFile);
        return ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1, Environment = environment });
    }
}
