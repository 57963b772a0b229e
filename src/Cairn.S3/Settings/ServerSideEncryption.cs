using System.Text.RegularExpressions;
using Cairn.Http.Errors;
using Cairn.Objects.Encryption;

namespace Cairn.S3.Settings;

/// <summary>S3's words for encryption with keys of the store, in headers and in the setting of a bucket.</summary>
internal static partial class ServerSideEncryption
{
    public const string Aes256 = "AES256";
    public const string Kms = "aws:kms";

    public const string NeedsKms =
        "Server Side Encryption with AWS KMS managed key requires HTTP header x-amz-server-side-encryption : aws:kms";

    private const string KeyPrefix = ObjectEncryption.KeyIdPrefix;

    /// <summary>What an ARN of AWS has before the name, behind region and account.</summary>
    private const string KeyResource = ":key/";

    private const string AliasResource = ":alias/";

    /// <param name="method">AES256 or aws:kms.</param>
    /// <param name="key">The name of a master key, or an ARN that ends in it; null or empty: the current one.</param>
    /// <param name="request">What it asks for. Pass it through AwsLabelRules.Admit before it is used.</param>
    public static S3Error? TryParse(string method, string? key, out EncryptionRequest? request)
    {
        request = method switch
        {
            Aes256 => new EncryptionRequest(EncryptionKind.SseS3),
            Kms when string.IsNullOrEmpty(key) => new EncryptionRequest(EncryptionKind.SseKms),
            Kms => new EncryptionRequest(EncryptionKind.SseKms)
            {
                MasterKey = NameOf(key),
                Label = AwsKeyId().IsMatch(key) ? key : null,
            },
            _ => null,
        };
        return method == "aws:kms:dsse" ? S3Error.NotImplemented.Because("Dual-layer encryption (aws:kms:dsse) is not implemented.")
            : request is null ? S3Error.InvalidArgument.Because(
                key is null ? "The encryption method specified is not supported. Use AES256 or aws:kms." : NeedsKms)
            : request.Kind == EncryptionKind.SseS3 && !string.IsNullOrEmpty(key) ? S3Error.InvalidArgument.Because(NeedsKms)
            : null;
    }

    /// <summary>Matches the ways to name a key in AWS: the ARN of a key or an alias, an alias, and a key ID.</summary>
    [GeneratedRegex(
        "^((arn:aws[a-z-]{0,16}:kms:[a-z0-9-]{0,32}:[0-9]{0,12}:(key|alias)|alias)/[A-Za-z0-9/._-]{1,256}"
        + @"|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|mrk-[0-9a-f]{32})\z")]
    private static partial Regex AwsKeyId();

    private static string NameOf(string key)
    {
        string name = key.StartsWith(KeyPrefix, StringComparison.Ordinal) ? key[KeyPrefix.Length..] : key;
        string kind = name.Contains(KeyResource, StringComparison.Ordinal) ? KeyResource : AliasResource;
        int resource = name.IndexOf(kind, StringComparison.Ordinal);
        return resource < 0 ? name : name[(resource + kind.Length)..];
    }
}
