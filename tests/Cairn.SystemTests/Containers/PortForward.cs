using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cairn.SystemTests.Containers;

/// <summary>Relays the connections to a local port into another network namespace, which stays without a route out.</summary>
internal sealed partial class PortForward : IAsyncDisposable
{
    // CLONE_NEWNET, AF_INET, and SOCK_STREAM with SOCK_CLOEXEC.
    private const int NetworkNamespace = 0x40000000;
    private const int Internet = 2;
    private const int PrivateStream = 0x80001;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly SafeFileHandle _namespace;
    private readonly IPEndPoint _target;
    private readonly Task _accepting;

    public PortForward(string namespaceFile, IPEndPoint target)
    {
        _namespace = File.OpenHandle(namespaceFile);
        _target = target;
        _listener.Start();
        _accepting = Task.Run(AcceptAsync);
    }

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _namespace.Dispose();
        _stop.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "setns")]
    private static partial int EnterNamespace(SafeFileHandle file, int kind);

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int CreateSocket(int family, int kind, int protocol);

    private async Task AcceptAsync()
    {
        List<Task> relays = [];
        try
        {
            while (true)
            {
                relays.Add(RelayAsync(await _listener.AcceptSocketAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(relays);
        }
    }

    private async Task RelayAsync(Socket client)
    {
        await using NetworkStream near = new(client, ownsSocket: true);
        using Socket server = CreateSocketInside();
        try
        {
            client.NoDelay = true;
            server.NoDelay = true;
            await server.ConnectAsync(_target, _stop.Token);
            await using NetworkStream far = new(server);
            await Task.WhenAny(near.CopyToAsync(far, _stop.Token), far.CopyToAsync(near, _stop.Token));
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            // The client sees the failure as a closed connection.
            return;
        }
    }

    // A socket stays in the namespace in which it was created. The thread does too, so it does nothing else.
    private Socket CreateSocketInside()
    {
        int descriptor = -1;
        Thread thread = new(() =>
        {
            if (EnterNamespace(_namespace, NetworkNamespace) == 0)
            {
                descriptor = CreateSocket(Internet, PrivateStream, 0);
            }
        });
        thread.Start();
        thread.Join();
        Assert.True(descriptor >= 0, "A socket cannot be created in the engine's network namespace.");
        return new Socket(new SafeSocketHandle(descriptor, ownsHandle: true));
    }
}
