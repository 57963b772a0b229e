using System.Net.Sockets;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.BadInput;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Lifecycle;

/// <summary>SIGTERM lets requests in flight finish, and every connection gets its response.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class ShutdownTests
{
    private const string Bucket = "shutdown";
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Upload_in_flight_finishes_after_the_signal_and_the_process_ends_with_zero()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync(Bucket);
        byte[] body = Payload.Create(1, 2_000_000);
        using RawConnection upload = await RawConnection.OpenAsync(node);
        await upload.SendAsync(PresignedHead.Create(node, HttpVerb.PUT, Bucket, "late", $"Content-Length: {body.Length}\r\n"));
        await upload.SendAsync(body.AsMemory(0, 1_000_000));
        // A served request after the half body shows that the half body has arrived before the signal does.
        await client.ListBucketsAsync();

        node.Terminate();
        await WaitUntilRefusedAsync(node);
        Assert.True(node.IsRunning, "The process ended before the upload did.");
        await upload.SendAsync(body.AsMemory(1_000_000));
        Assert.StartsWith("HTTP/1.1 200", await upload.ReadHeadAsync(AnswerLimit), StringComparison.Ordinal);
        Assert.Equal(0, await node.WaitForExitAsync());

        await node.StartAsync();
        using GetObjectResponse got = await client.GetObjectAsync(Bucket, "late");
        using var buffer = new MemoryStream();
        await got.ResponseStream.CopyToAsync(buffer);
        Assert.Equal(Payload.Hash(body), Payload.Hash(buffer.ToArray()));
    }

    /// <summary>A proxy that streams a request cannot repeat it: whoever could connect must be answered.</summary>
    [Fact]
    public async Task Every_connection_that_was_made_is_answered()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        for (int stop = 0; stop < 4; stop++)
        {
            TaskCompletionSource[] answered = [.. Enumerable.Range(0, 16).Select(_ => new TaskCompletionSource())];
            Task clients = Task.WhenAll(answered.Select(first => Task.Run(() => AskUntilRefusedAsync(node, first))));
            await Eventually.HoldsAsync(() => answered.All(first => first.Task.IsCompleted));
            Assert.Equal(0, await node.StopAsync());
            await clients;
            await node.StartAsync();
        }
    }

    private static async Task AskUntilRefusedAsync(ProcessNode node, TaskCompletionSource answered)
    {
        while (true)
        {
            RawConnection connection;
            try
            {
                connection = await RawConnection.OpenAsync(node);
            }
            catch (SocketException)
            {
                return;
            }

            using (connection)
            {
                await connection.SendAsync("GET /health/live HTTP/1.1\r\nHost: node\r\n\r\n");
                Assert.StartsWith("HTTP/1.1 ", await connection.ReadHeadAsync(AnswerLimit), StringComparison.Ordinal);
                answered.TrySetResult();
            }
        }
    }

    private static async Task WaitUntilRefusedAsync(ProcessNode node)
    {
        using var limit = new CancellationTokenSource(AnswerLimit);
        while (await node.IsReadyAsync())
        {
            // The signal is delivered when the kernel sees fit; readiness ends when it is heard.
            await Task.Delay(TimeSpan.FromMilliseconds(20), limit.Token);
        }
    }
}
