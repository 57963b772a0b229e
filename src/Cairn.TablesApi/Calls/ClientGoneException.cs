using System.Net.Sockets;
using System.Security.Authentication;

namespace Cairn.TablesApi.Calls;

/// <summary>The connection to the client has ended or stalled, so nobody can receive an error.</summary>
/// <remarks>
/// Invariant: only code that reads from or writes to the client throws this. Any other IOException is a failure of the
/// node, such as an unreadable temporary file, which the client and the log must learn about.
/// </remarks>
internal sealed class ClientGoneException(Exception cause) : IOException("The client has disconnected.", cause)
{
    /// <summary>Whether a read from or a write to a client fails in this way when the connection ends.</summary>
    public static bool IsCause(Exception failure) =>
        failure is IOException or SocketException or AuthenticationException or ObjectDisposedException;
}
