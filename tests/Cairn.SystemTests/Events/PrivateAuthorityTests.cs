using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

[Nodes(3)]
[Trait("suite", "system")]
public sealed class PrivateAuthorityTests
{
    [Fact]
    public async Task A_target_is_trusted_once_its_authority_is_in_the_folder_CAs()
    {
        using ScratchFolder folder = new();
        TestCertificate certificate = new(folder.CreateFolder("target"));
        await using ProcessNode target = await ProcessNode.StartNewAsync(new() { DriveCount = 1, Certificate = certificate });
        using S3Client there = new(TestEndpoint.Of(target).ToOptions() with { AcceptsAnyCertificate = true });
        await there.CreateBucketAsync(ReplicatingNode.Bucket, default);

        await using ReplicatingNode doubting = await ReplicatingNode.StartAsync(isVersioned: false);
        await Assert.ThrowsAsync<AdminException>(() => doubting.AddTargetAsync(target.Endpoint));

        File.Copy(certificate.CertificatePath, Path.Combine(folder.CreateFolder("certs", "CAs"), "private.crt"));
        await using ReplicatingNode source =
            new(await ProcessNode.StartNewAsync(new() { DriveCount = 1, Arguments = ["-S", folder.Combine("certs")] }));
        await source.Client.CreateBucketAsync(ReplicatingNode.Bucket, default);
        await source.SetRulesAsync(ReplicatingNode.Rule(await source.AddTargetAsync(target.Endpoint), ""));
        await source.PutAsync("key", "text");
        await Eventually.HoldsAsync(async () => await there.DescribeObjectAsync(ReplicatingNode.Bucket, "key", default) is not null);
    }
}
