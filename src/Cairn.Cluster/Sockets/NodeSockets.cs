using System.Net.Sockets;

namespace Cairn.Cluster.Sockets;

/// <summary>The options of a socket between two nodes.</summary>
internal static class NodeSockets
{
    private const int TcpNotSentLowWatermark = 25;

    /// <summary>
    /// The kernel sends in the order of writing, so a short frame waits for all that it has queued. Bytes in flight do not count.
    /// </summary>
    private const int MaxUnsentBytes = 256 << 10;

    /// <remarks>See: tcp_notsent_lowat in the kernel's ip-sysctl.rst.</remarks>
    public static void Configure(Socket socket)
    {
        socket.NoDelay = true;
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpNotSentLowWatermark, BitConverter.GetBytes(MaxUnsentBytes));
            }
        }
        catch (SocketException)
        {
            // Some sandboxes lack the option. Only the fairness on a full link suffers.
        }
    }
}
