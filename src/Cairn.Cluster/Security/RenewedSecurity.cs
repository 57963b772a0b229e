using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Security;

/// <summary>Authenticates each new connection with the secret that is current at that time.</summary>
internal sealed class RenewedSecurity(Func<string> secret, string name) : ClusterSecurity
{
    internal override ValueTask<SecuredStream> ConnectAsync(Stream stream, NodeAddress address, CancellationToken cancellationToken) =>
        WithSecret(secret(), name).ConnectAsync(stream, address, cancellationToken);

    internal override ValueTask<SecuredStream> AcceptAsync(Stream stream, CancellationToken cancellationToken) =>
        WithSecret(secret(), name).AcceptAsync(stream, cancellationToken);
}
