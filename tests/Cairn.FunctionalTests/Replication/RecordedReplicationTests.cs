using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.TestSupport.Replication;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Method: what MinIO sent to a target of its own is sent to a server of the tests' own, with the same names of buckets.</summary>
public sealed class RecordedReplicationTests : IAsyncLifetime
{
    private static readonly string[] Buckets = ["dst", "lockdst", "plaindst"];

    private readonly S3Server _server = new();
    private readonly IReadOnlyList<ReplicatedRequest> _requests = RecordedReplication.Read(DateTimeOffset.UtcNow);
    private ReplicationSource _source = null!;

    public async ValueTask InitializeAsync()
    {
        await _server.InitializeAsync();
        _source = new ReplicationSource(_server.Address, _server.Signer);
        foreach (string bucket in Buckets)
        {
            await _server.Client.PutBucketAsync(
                new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = bucket == "lockdst" });
            await _server.Client.PutBucketVersioningAsync(new PutBucketVersioningRequest
            {
                BucketName = bucket,
                VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
            });
        }
    }

    [Fact]
    public async Task Target_answers_as_minio_does_and_has_what_the_source_has_also_when_all_is_sent_again()
    {
        IReadOnlyList<string> expected = ReplicatedBuckets.Expect(_requests);
        // Health is answered by the server around the API.
        foreach (ReplicatedRequest request in _requests.Where(request => request.Key != "/minio/health/live"))
        {
            using HttpResponseMessage? answer = await _source.SendAsync(request);
            await CheckAsync(request, answer!, request.Status);
        }

        Assert.Equal(expected, await ReplicatedBuckets.ReadAsync(_source, Buckets));
        await SendAgainAsync(_requests);
        Assert.Equal(expected, await ReplicatedBuckets.ReadAsync(_source, Buckets));
    }

    [Fact]
    public async Task Versions_that_come_in_any_order_stand_in_the_order_in_which_they_were_made()
    {
        await SendAgainAsync(RecordedReplication.Reverse(_requests));
        Assert.Equal(ReplicatedBuckets.Expect(_requests), await ReplicatedBuckets.ReadAsync(_source, Buckets));
    }

    public async ValueTask DisposeAsync()
    {
        _source.Dispose();
        await _server.DisposeAsync();
    }

    // What is there already is answered with 412, which the source takes for done.
    private async Task SendAgainAsync(IEnumerable<ReplicatedRequest> requests)
    {
        foreach (ReplicatedRequest request in requests.Where(request => request.Changes))
        {
            using HttpResponseMessage? answer = await _source.SendAsync(request);
            if (answer is not null && (int)answer.StatusCode != 412)
            {
                await CheckAsync(request, answer, request.Status);
            }
        }
    }

    private static async Task CheckAsync(ReplicatedRequest request, HttpResponseMessage answer, int status)
    {
        int got = (int)answer.StatusCode;
        string text = got == status ? "" : await answer.Content.ReadAsStringAsync();
        Assert.True(got == status, $"{request.Method} {request.Target}: {got} {text}");
    }
}
