using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cairn.Cluster.Sockets;

/// <summary>Takes no more connections on a socket that listens, and keeps those that were made.</summary>
/// <remarks>
/// Closing alone resets connections that the kernel has made and the program has not yet accepted: their clients have sent
/// a request by then, which a proxy that streams it cannot repeat. There is no call that stops listening and keeps the
/// queue, but a classic BPF filter (Documentation/networking/filter.rst) may drop the segments that begin a connection.
/// Their senders repeat them after a second (RFC 6298, section 2), and are refused then if the socket is closed.
/// Some kernels let only root filter a TCP socket. There the socket is bound to a network interface that does not exist, which any
/// user may do since Linux 5.7: no new segment finds the socket, so new connections are refused at once, and the queue stays.
/// </remarks>
public static class ListeningSocket
{
    private const int SocketLevel = 1;
    private const int AttachFilter = 26;
    private const int BindToInterface = 62;
    private const int NoSuchInterface = int.MaxValue;

    // Each: operation (16 bits), jumps where true and where false (8 bits each), operand (32 bits). The filter sees a
    // segment from its TCP header on, whose 14th byte holds the flags; SYN is 2.
    private static readonly ulong[] DropBeginnings =
    [
        Instruction(0x30, whereFalse: 0, 13), // load that byte
        Instruction(0x45, whereFalse: 1, 0x02), // SYN?
        Instruction(0x06, whereFalse: 0, 0), // keep nothing
        Instruction(0x06, whereFalse: 0, uint.MaxValue), // keep all
    ];

    /// <summary>Keeps the kernel from making new connections. If it allows neither method, closing the socket may reset some.</summary>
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
