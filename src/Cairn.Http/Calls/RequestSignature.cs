using Cairn.Primitives.SigV4;
using Cairn.Security;
using Cairn.Security.Identities;

namespace Cairn.Http.Calls;

/// <summary>What authentication found out about a request.</summary>
/// <param name="Identity">Who signed; Anonymous when nobody did.</param>
/// <param name="Mechanism">Where the signature was.</param>
/// <param name="Payload">What the signature says about the body.</param>
/// <param name="Chunks">Verifies the chunks of a body that is signed in chunks; else null.</param>
public sealed record RequestSignature(
    Identity Identity, SignatureMechanism Mechanism, PayloadClaim Payload, SigV4ChunkChain? Chunks)
{
    public static RequestSignature Anonymous { get; } =
        new(Identity.Anonymous, SignatureMechanism.None, default, null);

    /// <summary>What the access key stands for; null when nobody signed.</summary>
    public Signer? Signer { get; init; }

    /// <summary>The signature is for no region at all, which is how MinIO's administration signs.</summary>
    public bool HasNoRegion { get; init; }

    /// <summary>Parameters of the query stand for headers, and are signed like them.</summary>
    public bool IsInQuery => Mechanism is SignatureMechanism.QueryV4 or SignatureMechanism.QueryV2;
}
