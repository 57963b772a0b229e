namespace Cairn.Cluster.Sockets;

/// <summary>Counts the bytes that this process exchanges with other nodes, without the overhead of TLS and TCP.</summary>
public static class LinkTraffic
{
    private static long _sent;
    private static long _received;

    public static long SentBytes => Volatile.Read(ref _sent);

    public static long ReceivedBytes => Volatile.Read(ref _received);

    internal static void CountSent(int bytes) => Interlocked.Add(ref _sent, bytes);

    internal static void CountReceived(int bytes) => Interlocked.Add(ref _received, bytes);
}
