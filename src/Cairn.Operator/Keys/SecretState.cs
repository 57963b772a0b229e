namespace Cairn.Operator.Keys;

/// <summary>What the Secret of an AccessKey records. A tenant can change all of it.</summary>
/// <param name="SecretKey">The current secret key, from which its ID follows.</param>
/// <param name="PreviousId">The ID of the key that it has replaced.</param>
/// <param name="Revision">The value of spec.rotation.revision for which it was created.</param>
internal sealed record SecretState(string SecretKey = "", string PreviousId = "", long Revision = 0)
{
    /// <summary>Omits the secret key.</summary>
    public override string ToString() => nameof(SecretState);
}
