using System.Text;
using Cairn.Api.S3.Buckets;
using Cairn.Api.S3.Errors;
using Cairn.Api.S3.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Encryption;

namespace Cairn.Api.S3.Encryption;

/// <summary>How a bucket has objects encrypted that come without a word about it.</summary>
internal static class BucketEncryption
{
    /// <summary>Under which the setting is kept.</summary>
    public const string Name = "encryption";

    private const string Root = "ServerSideEncryptionConfiguration";
    private const string Blocked = "BlockedEncryptionTypes";
    private const string CustomerKeys = "SSE-C";

    /// <exception cref="S3Exception">MalformedXML, or what is wrong with the method or the key.</exception>
    public static string Parse(S3Call call, ReadOnlyMemory<byte> document)
    {
        XmlElement configuration = XmlInput.Parse(document, Root);
        _ = Read(configuration);
        return XmlText.Render(configuration);
    }

    /// <summary>Nobody could write into a bucket whose key is missing, and an older program would do so without encryption.</summary>
    public static async ValueTask<S3Error?> PrepareAsync(S3Call call, string text)
    {
        XmlElement configuration = Load(text);
        if (configuration.Child("Rule")!.Child(Blocked) is not null && await BucketSetting.AllowWiderAsync(call, Blocked) is { } tooEarly)
        {
            return tooEarly;
        }

        if (Read(configuration) is not { } request)
        {
            return null;
        }

        ObjectError error = await call.Store.CheckEncryptionAsync(request, call.Cancellation);
        return error is not (ObjectError.None or ObjectError.NodesOutdated) ? error.ToS3() : await AllowAsync(call);
    }

    /// <summary>Why nothing can be encrypted yet; null: all nodes know encryption.</summary>
    public static async ValueTask<S3Error?> AllowAsync(S3Call call) =>
        await call.Store.AllowEncryptionAsync(call.Cancellation) is { } problem
            ? S3Error.ServiceUnavailable.Because($"Not all nodes support encryption yet. {problem}")
            : null;

    /// <summary>What was set for a bucket; null: nothing.</summary>
    public static EncryptionRequest? Read(BucketSettings settings) =>
        settings.Find(Name) is { } text ? Read(Load(text)) : null;

    public static bool BlocksCustomerKeys(BucketSettings settings) =>
        settings.Find(Name) is { } text && ReadBlocked(Load(text)).Contains(CustomerKeys);

    private static XmlElement Load(string text) => XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root);

    private static string[] ReadBlocked(XmlElement configuration) =>
        [.. configuration.Child("Rule")?.Child(Blocked)?.Children.Select(type => type.Text.Trim()) ?? []];

    private static EncryptionRequest? Read(XmlElement configuration)
    {
        string[] blocked = ReadBlocked(configuration);
        if (blocked is not ([] or ["NONE"] or [CustomerKeys]))
        {
            throw new S3Exception(DocumentShape.Malformed($"{Blocked} takes one EncryptionType, which is NONE or {CustomerKeys}."));
        }

        bool hasOneRule = configuration.ChildrenNamed("Rule").Count() == 1;
        XmlElement? rule = hasOneRule ? configuration.Child("Rule")!.Child("ApplyServerSideEncryptionByDefault") : null;
        if (hasOneRule && rule is null && blocked.Length > 0)
        {
            return null;
        }

        if (rule?.ChildText("SSEAlgorithm")?.Trim() is not { } method)
        {
            throw new S3Exception(DocumentShape.Malformed(
                "Specify one Rule with an ApplyServerSideEncryptionByDefault, whose SSEAlgorithm is AES256 or aws:kms."));
        }

        S3Error? error = ServerSideEncryption.TryParse(method, rule.ChildText("KMSMasterKeyID")?.Trim(), out EncryptionRequest? request);
        return error is null ? request! : throw new S3Exception(error);
    }
}
