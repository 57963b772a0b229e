using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cairn.Cluster.Sockets;

/// <summary>
/// Stops a listening socket from accepting new connections, but keeps those that are already in its queue.
/// </summary>
/// <remarks>
/// Closing the socket resets connections that the kernel has established but the server has not accepted yet. Their
/// clients have already sent a request, which a streaming proxy cannot repeat.
/// No system call stops listening and keeps the queue. A classic BPF filter (Documentation/networking/filter.rst) can,
/// however, drop the SYN segments that begin a connection. Clients resend those after a second (RFC 6298, section 2),
/// and are refused if the socket is closed by then.
/// Some kernels allow only root to filter a TCP socket. In that case, the socket is bound to a network interface that
/// does not exist, which any user may do since Linux 5.7. No new segment then finds the socket, so new connections are
/// refused at once, and the queue is kept.
/// </remarks>
public static class ListeningSocket
{
    private const int SocketLevel = 1;
    private const int AttachFilter = 26;
    private const int BindToInterface = 62;
    private const int NoSuchInterface = int.MaxValue;

    // An instruction has an operation (16 bits), the jumps for true and for false (8 bits each), and an operand (32
    // bits). The filter sees a segment starting at its TCP header, whose 14th byte holds the flags. The SYN flag is 2.
    private static readonly ulong[] DropBeginnings =
    [
        Instruction(0x30, whereFalse: 0, 13), // load that byte
        Instruction(0x45, whereFalse: 1, 0x02), // SYN?
        Instruction(0x06, whereFalse: 0, 0), // keep nothing
        Instruction(0x06, whereFalse: 0, uint.MaxValue), // keep all
    ];

    /// <summary>
    /// Keeps the kernel from establishing new connections. If the kernel allows neither method, closing the socket may
    /// reset some connections.
    /// </summary>
    public static void StopConnecting(Socket socket)
    {
        if (!TryFilter(socket))
        {
            _ = TrySet(socket, BindToInterface, BitConverter.GetBytes(NoSuchInterface));
        }
    }

    private static bool TryFilter(Socket socket)
    {
        var program = GCHandle.Alloc(DropBeginnings, GCHandleType.Pinned);
        try
        {
            // struct sock_fprog: the number of instructions, and a pointer to them.
            byte[] description = new byte[2 * sizeof(long)];
            BinaryPrimitives.WriteUInt16LittleEndian(description, (ushort)DropBeginnings.Length);
            BinaryPrimitives.WriteInt64LittleEndian(description.AsSpan(sizeof(long)), program.AddrOfPinnedObject());
            return TrySet(socket, AttachFilter, description);
        }
        finally
        {
            program.Free();
        }
    }

    private static bool TrySet(Socket socket, int option, byte[] value)
    {
        try
        {
            socket.SetRawSocketOption(SocketLevel, option, value);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static ulong Instruction(ushort operation, byte whereFalse, uint operand) =>
        operation | ((ulong)whereFalse << 24) | ((ulong)operand << 32);
}
