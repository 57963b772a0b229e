using System.Security.Cryptography;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Security;

/// <summary>Authenticates both nodes with a shared secret, and derives the keys for the connection from it.</summary>
/// <remarks>
/// (1) The connecting node sends its greeting: the magic bytes, a version and a nonce.
/// (2) The accepting node sends its own greeting.
/// (3) The connecting node proves that it knows the secret, with an HMAC over its role and both greetings.
/// (4) The accepting node does the same.
/// (5) Both nodes derive a key for each direction from the secret and both greetings.
/// The connecting node proves itself first, so a client without the secret receives nothing that depends on it. The
/// roles differ, so a proof cannot be reflected to its sender. Both nonces are fresh, so a recorded handshake cannot be
/// replayed.
/// There is no forward secrecy: anyone who learns the secret later can decrypt recorded traffic. Use certificates to
/// prevent that.
/// </remarks>
internal sealed class SecretSecurity(ClusterSecret secret, string name) : ClusterSecurity
{
    private const int HeadSize = 16;
    private const int NonceSize = 32;
    private const int GreetingSize = HeadSize + NonceSize;
    private const int ProofSize = 32;
    private const byte Version = 1;

    // The first byte of a TLS handshake.
    private const byte Tls = 0x16;

    private static ReadOnlySpan<byte> Magic => "cairn-cs"u8;

    internal override async ValueTask<SecuredStream> ConnectAsync(
        Stream stream, NodeAddress address, CancellationToken cancellationToken)
    {
        try
        {
            // (1)
            byte[] transcript = new byte[2 * GreetingSize];
            WriteGreeting(transcript);
            await stream.WriteAsync(transcript.AsMemory(0, GreetingSize), cancellationToken);

            // (2)
            Memory<byte> answer = transcript.AsMemory(GreetingSize);
            await stream.ReadExactlyAsync(answer, cancellationToken);
            CheckGreeting(answer.Span, address.ToString());

            // (3)
            await stream.WriteAsync(secret.Prove("client"u8, transcript), cancellationToken);

            // (4)
            if (!await IsProvedAsync(stream, "server"u8.ToArray(), transcript, cancellationToken))
            {
                throw new TransportException(
                    TransportFault.Unauthenticated, $"{address} does not know the {name} of this node.");
            }

            return Secure(stream, transcript, isServer: false);
        }
        catch (EndOfStreamException e)
        {
            throw new TransportException(
                TransportFault.Unauthenticated,
                $"{address} closed the connection without authenticating. Check that both sides have the same {name}.",
                e);
        }
    }

    internal override async ValueTask<SecuredStream> AcceptAsync(Stream stream, CancellationToken cancellationToken)
    {
        try
        {
            // (1)
            byte[] transcript = new byte[2 * GreetingSize];
            Memory<byte> greeting = transcript.AsMemory(0, GreetingSize);
            await stream.ReadExactlyAsync(greeting, cancellationToken);

            // (2) Respond even if the versions differ, so that the other node can report the mismatch to its operator.
            WriteGreeting(transcript.AsSpan(GreetingSize));
            if (greeting.Span.StartsWith(Magic))
            {
                await stream.WriteAsync(transcript.AsMemory(GreetingSize), cancellationToken);
            }

            CheckGreeting(greeting.Span, "the peer");

            // (3)
            if (!await IsProvedAsync(stream, "client"u8.ToArray(), transcript, cancellationToken))
            {
                throw new TransportException(TransportFault.Unauthenticated, $"the peer does not know the {name}");
            }

            // (4)
            await stream.WriteAsync(secret.Prove("server"u8, transcript), cancellationToken);
            return Secure(stream, transcript, isServer: true);
        }
        catch (EndOfStreamException e)
        {
            throw new TransportException(TransportFault.Malformed, "the peer closed the connection during the handshake", e);
        }
    }

    // (5)
    private SecuredStream Secure(Stream stream, byte[] transcript, bool isServer)
    {
        FrameSeal toServer = new(secret.Derive("client to server"u8, transcript));
        FrameSeal toClient = new(secret.Derive("server to client"u8, transcript));
        return isServer
            ? new SecuredStream(stream, Outgoing: toClient, Incoming: toServer)
            : new SecuredStream(stream, Outgoing: toServer, Incoming: toClient);
    }

    private async ValueTask<bool> IsProvedAsync(
        Stream stream, byte[] role, byte[] transcript, CancellationToken cancellationToken)
    {
        byte[] proof = new byte[ProofSize];
        await stream.ReadExactlyAsync(proof, cancellationToken);
        return CryptographicOperations.FixedTimeEquals(proof, secret.Prove(role, transcript));
    }

    private static void WriteGreeting(Span<byte> greeting)
    {
        greeting[..HeadSize].Clear();
        Magic.CopyTo(greeting);
        greeting[Magic.Length] = Version;
        RandomNumberGenerator.Fill(greeting.Slice(HeadSize, NonceSize));
    }

    private void CheckGreeting(ReadOnlySpan<byte> greeting, string who)
    {
        if (!greeting.StartsWith(Magic))
        {
            throw new TransportException(
                TransportFault.Malformed,
                greeting[0] == Tls
                    ? $"{who} uses certificates, but this node uses a {name}"
                    : $"{who} does not use the cluster protocol; check the port");
        }

        if (greeting[Magic.Length] != Version)
        {
            throw new TransportException(
                TransportFault.Incompatible,
                $"{who} uses handshake version {greeting[Magic.Length]}, but this node uses version {Version}: update the older node");
        }
    }
}
