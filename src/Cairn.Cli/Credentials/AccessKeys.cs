using Cairn.Client.S3;

namespace Cairn.Cli.Credentials;

/// <summary>An access key with its secret and, if it is temporary, its session token.</summary>
internal sealed class AccessKeys(string accessKey, string secretKey, string? sessionToken = null)
{
    /// <summary>Looks up the named values in one source, such as the environment or a profile.</summary>
    /// <returns>Null unless both the key and the secret are set.</returns>
    public static AccessKeys? Find(Func<string, string?> find, string keyName, string secretName, string? tokenName = null) =>
        find(keyName) is { Length: > 0 } key && find(secretName) is { Length: > 0 } secret
            ? new(key, secret, tokenName is not null && find(tokenName) is { Length: > 0 } token ? token : null)
            : null;

    public S3ClientOptions ApplyTo(S3ClientOptions options) =>
        options with { AccessKey = accessKey, SecretKey = secretKey, SessionToken = sessionToken };
}
