using System.Net;
using System.Net.Sockets;
using Cairn.Cluster.Sockets;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

/// <summary>With real sockets: what the kernel does with connections is the subject.</summary>
public sealed class ListeningSocketTests
{
    [Fact]
    public async Task Connections_made_before_are_kept_and_later_ones_are_refused()
    {
        CancellationToken cancel = TestContext.Current.CancellationToken;
        using var listening = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listening.Listen();
        using var early = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await early.ConnectAsync(listening.LocalEndPoint!, cancel);

        ListeningSocket.StopConnecting(listening);
        using var late = new Socket(SocketType.Stream, ProtocolType.Tcp);

        // The ValueTask of a socket says that it has succeeded as soon as it has ended, even by a refusal. A Task tells the two apart.
        Task connecting = late.ConnectAsync(listening.LocalEndPoint!, cancel).AsTask();
        using Socket accepted = await listening.AcceptAsync(cancel);
        await early.SendAsync(new byte[] { 7 }, cancel);
        byte[] received = new byte[1];
        Assert.Equal(1, await accepted.ReceiveAsync(received, cancel));
        Assert.Equal(7, received[0]);
        Assert.False(connecting.IsCompletedSuccessfully, "A connection was made after that was to end.");

        listening.Dispose();
        SocketException refused = await Assert.ThrowsAsync<SocketException>(() => connecting);
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
    }
}
