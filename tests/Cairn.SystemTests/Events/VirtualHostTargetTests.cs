using System.Net;
using System.Net.Sockets;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>Method: the node sends its requests through a proxy of the test, so that no name has to be resolved.</summary>
[Trait("suite", "system")]
public sealed class VirtualHostTargetTests
{
    [Theory]
    [InlineData(true, "HEAD http://copies.s3.test/ ")]
    [InlineData(false, "HEAD http://s3.test/copies ")]
    public async Task A_target_is_addressed_in_the_style_that_was_asked_for(bool isVirtualHost, string start)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
        using TcpListener proxy = new(IPAddress.Loopback, 0);
        proxy.Start();
        await using ReplicatingNode source = new(await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            DriveCount = 1, Environment = new Dictionary<string, string> { ["http_proxy"] = $"http://{proxy.LocalEndpoint}" },
        }));
        await source.Client.CreateBucketAsync(ReplicatingNode.Bucket, limit.Token);
        Task<RemoteTargetReport> added = source.Admin.SetRemoteTargetAsync(
            ReplicatingNode.Bucket,
            new() { Address = "http://s3.test/copies", AccessKey = "key", SecretKey = "secret", IsVirtualHost = isVirtualHost },
            limit.Token);

        using TcpClient connection = await proxy.AcceptTcpClientAsync(limit.Token);
        using StreamReader request = new(connection.GetStream());
        Assert.StartsWith(start, await request.ReadLineAsync(limit.Token), StringComparison.Ordinal);
        await connection.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), limit.Token);
        Assert.Equal("http://s3.test/copies", (await added).Address);
    }
}
