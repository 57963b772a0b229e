using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Primitives.SigV4;
using Cairn.SystemTests.Harness;
using Cairn.TestSupport.Replication;

namespace Cairn.SystemTests.Clusters;

/// <summary>Four nodes take what MinIO replicated to a target of its own, each request through the next node.</summary>
[Nodes(4)]
[Trait("suite", "system")]
public sealed class ReplicationTests
{
    private static readonly string[] Buckets = ["dst", "lockdst", "plaindst"];

    [Fact]
    public async Task Four_nodes_have_what_the_source_has_however_often_and_in_whatever_order_it_sends_it()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 1);
        await CreateBucketsAsync(cluster.Nodes[0]);
        ReplicationSource[] sources = [.. cluster.Nodes.Select(SourceOf)];
        IReadOnlyList<ReplicatedRequest> requests = RecordedReplication.Read(DateTimeOffset.UtcNow);
        IReadOnlyList<string> expected = ReplicatedBuckets.Expect(requests);
        for (int round = 0; round < 2; round++)
        {
            int next = round;
            IReadOnlyList<ReplicatedRequest> ordered = round == 0 ? RecordedReplication.Reverse(requests) : requests;
            foreach (ReplicatedRequest request in ordered.Where(request => request.Changes))
            {
                // An upload's parts are counted by the source that began it.
                bool isOfUpload = request.Target.StartsWith("/dst/big?", StringComparison.Ordinal);
                using HttpResponseMessage? answer = await sources[isOfUpload ? 0 : next++ % sources.Length].SendAsync(request);
                int status = (int?)answer?.StatusCode ?? request.Status;
                Assert.True(
                    status == request.Status || status == 412,
                    $"{request.Method} {request.Target}: {status}, not {request.Status}");
            }

            Assert.Equal(expected, await ReplicatedBuckets.ReadAsync(sources[^1], Buckets));
        }

        Array.ForEach(sources, source => source.Dispose());
    }

    private static ReplicationSource SourceOf(ProcessNode node) =>
        new(node.Endpoint, new SigV4Signer(node.AccessKey, node.SecretKey, TestEndpoint.Region));

    private static async Task CreateBucketsAsync(ProcessNode node)
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        foreach (string bucket in Buckets)
        {
            await client.PutBucketAsync(new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = bucket == "lockdst" });
            await client.PutBucketVersioningAsync(new PutBucketVersioningRequest
            {
                BucketName = bucket,
                VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
            });
        }
    }
}
