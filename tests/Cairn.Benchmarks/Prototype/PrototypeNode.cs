using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Benchmarks.Prototype;

/// <summary>A node that does only what a large PUT or GET cannot avoid. It is the floor of the comparison.</summary>
/// <remarks>
/// Method: it has real sockets, files, syncs, hashes, coding and encryption, and a blocking thread for each connection.
/// The first node serves clients. Each further node serves one drive to the first.
/// Not included: signatures, records, quorums, timeouts, hedged reads and a memory budget.
/// </remarks>
internal sealed class PrototypeNode(string folder, bool isPrivate, IPEndPoint[] nodes)
{
    /// <param name="arguments">A folder; Private, Default or Tls; this node's address; and those of all nodes.</param>
    public static int Run(string[] arguments)
    {
        string folder = arguments[0];
        IPEndPoint[] nodes = [.. arguments[3..].Select(IPEndPoint.Parse)];
        int own = Array.IndexOf(nodes, IPEndPoint.Parse(arguments[2]));
        PrototypeNode node = new(folder, arguments[1] == "Private", nodes);
        using X509Certificate2? certificate = arguments[1] == "Tls"
            ? X509Certificate2.CreateFromPemFile($"{folder}/certs/public.crt", $"{folder}/certs/private.key")
            : null;

        // Threads of the pool block in syncs.
        ThreadPool.SetMinThreads(workerThreads: 128, completionPortThreads: 1);
        using TcpListener listener = new(nodes[own]);
        listener.Start();
        while (true)
        {
            Socket socket = listener.AcceptSocket();
            socket.NoDelay = true;
            new Thread(() => node.Serve(socket, own, certificate)).Start();
        }
    }

    private void Serve(Socket socket, int own, X509Certificate2? certificate)
    {
        try
        {
            if (own == 0)
            {
                ServeClient(socket, certificate);
                return;
            }

            using LinkShardStream link = new(socket, isPrivate);
            using FileShardStream drive = OpenFiles(own);
            link.Serve(drive);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            // The connection has ended. If a request was in progress, the client reports it.
        }
    }

    private void ServeClient(Socket socket, X509Certificate2? certificate)
    {
        using NetworkStream plain = new(socket, ownsSocket: true);
        using PieceTransfer transfer = new([.. Enumerable.Range(0, PieceTransfer.Shards).Select(OpenDrive)]);
        if (certificate is null)
        {
            new PrototypeSession(plain, transfer).Serve();
            return;
        }

        using SslStream secure = new(plain);
        secure.AuthenticateAsServer(certificate);
        new PrototypeSession(secure, transfer).Serve();
    }

    private IShardStream OpenDrive(int drive)
    {
        if (drive == 0 || nodes.Length == 1)
        {
            return OpenFiles(drive);
        }

        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(nodes[drive]);
        return new LinkShardStream(socket, isPrivate);
    }

    private FileShardStream OpenFiles(int drive) => new(Directory.CreateDirectory($"{folder}/drive{drive}").FullName);
}
