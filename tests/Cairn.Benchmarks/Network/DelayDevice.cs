using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Cairn.Benchmarks.Http;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Benchmarks.Network;

/// <summary>A network device that returns every packet to the kernel after a fixed time.</summary>
/// <remarks>
/// Purpose: not every kernel has netem. A TCP proxy cannot replace it, because a node listens on the address that its peers use.
/// Concurrency: one thread receives and one sends, so that the timing does not depend on the thread pool.
/// </remarks>
internal sealed partial class DelayDevice : IDisposable
{
    // These are TUNSETIFF, the layout of its struct ifreq, and IFF_TUN with IFF_NO_PI. See linux/if_tun.h.
    private const nuint AttachRequest = 0x400454CA;
    private const int RequestBytes = 40;
    private const int FlagsOffset = 16;
    private const short BarePackets = 0x1001;

    private readonly SafeFileHandle _device = File.OpenHandle("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
    private readonly BlockingCollection<(long ReceivedAt, byte[] Bytes)> _packets = [];
    private readonly TimeSpan _delay;
    private readonly Thread[] _threads;

    public DelayDevice(TimeSpan delay)
    {
        byte[] request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(Name, request);
        BitConverter.TryWriteBytes(request.AsSpan(FlagsOffset), BarePackets);
        if (Control(_device, AttachRequest, request) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }

        _delay = delay;
        _threads = [new Thread(Receive) { IsBackground = true }, new Thread(Send) { IsBackground = true }];
        Array.ForEach(_threads, thread => thread.Start());
    }

    public string Name { get; } = "delay";

    public void Dispose()
    {
        SystemCommand.Run("ip", "link", "delete", Name);
        Array.ForEach(_threads, thread => thread.Join());
        _packets.Dispose();
        _device.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle device, nuint request, Span<byte> argument);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(SafeFileHandle device, Span<byte> packet, nint length);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(SafeFileHandle device, ReadOnlySpan<byte> packet, nint length);

    // Reads fail when the device has been deleted.
    private void Receive()
    {
        const int Interrupted = 4;
        byte[] buffer = new byte[ushort.MaxValue];
        nint length;
        while ((length = Read(_device, buffer, buffer.Length)) >= 0 || Marshal.GetLastPInvokeError() == Interrupted)
        {
            if (length > 0)
            {
                _packets.Add((Stopwatch.GetTimestamp(), buffer[..(int)length]));
            }
        }

        _packets.CompleteAdding();
    }

    private void Send()
    {
        foreach ((long receivedAt, byte[] packet) in _packets.GetConsumingEnumerable())
        {
            if (_delay - Stopwatch.GetElapsedTime(receivedAt) is { Ticks: > 0 } left)
            {
                Thread.Sleep((int)Math.Ceiling(left.TotalMilliseconds));
            }

            // A packet that the kernel refuses is lost, and TCP sends it again.
            _ = Write(_device, packet, packet.Length);
        }
    }
}
