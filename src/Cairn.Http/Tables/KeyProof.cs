namespace Cairn.Http.Tables;

/// <summary>An access key with its secret, as a caller presents them. They have not been verified.</summary>
/// <param name="AccessKey">The access key.</param>
/// <param name="Secret">The secret key or the password.</param>
/// <param name="SessionToken">The token of temporary credentials, or null.</param>
public sealed record KeyProof(string AccessKey, string Secret, string? SessionToken = null)
{
    public const string TokenHeader = "X-Amz-Security-Token";

    /// <summary>The request has already been admitted, so it does not count toward the rate limits again.</summary>
    public bool IsRecheck { get; init; }

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => AccessKey;
}
