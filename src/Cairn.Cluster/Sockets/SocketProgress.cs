using System.Net.Sockets;
using System.Runtime.InteropServices;
using Cairn.Primitives.Resources;

namespace Cairn.Cluster.Sockets;

/// <summary>
/// Reads the progress of a TCP connection from the kernel, so that transfers need not count bytes themselves.
/// </summary>
/// <remarks>See: struct tcp_info in linux/tcp.h, which only grows at its end.</remarks>
public static class SocketProgress
{
    private const int TcpInfo = 11;
    private const int BytesAckedOffset = 120;
    private const int BytesReceivedOffset = 128;
    private const int NotSentBytesOffset = 144;

    /// <summary>Returns null if the socket is closed, or if the system does not report these numbers.</summary>
    public static ConnectionProgress? Read(Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        Span<byte> info = stackalloc byte[NotSentBytesOffset + sizeof(uint)];
        bool hasUnreadBytes;
        try
        {
            if (!OperatingSystem.IsLinux() || socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info) < info.Length)
            {
                return null;
            }

            hasUnreadBytes = socket.Available > 0;
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            return null;
        }

        long received = MemoryMarshal.Read<long>(info[BytesReceivedOffset..]);
        long acknowledged = MemoryMarshal.Read<long>(info[BytesAckedOffset..]);
        bool hasUnsentBytes = MemoryMarshal.Read<uint>(info[NotSentBytesOffset..]) > 0;

        // Sandboxes such as gVisor leave the counters at zero.
        return received == 0 ? null : new ConnectionProgress(received + acknowledged, hasUnsentBytes, hasUnreadBytes);
    }
}
