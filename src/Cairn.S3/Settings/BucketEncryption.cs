using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Encryption;

namespace Cairn.S3.Settings;

/// <summary>How a bucket has objects encrypted that come without a word about it.</summary>
public static class BucketEncryption
{
    /// <summary>Under which the setting is kept.</summary>
    public const string Name = "encryption";

    private const string Root = "ServerSideEncryptionConfiguration";
    public const string Blocked = "BlockedEncryptionTypes";
    private const string CustomerKeys = "SSE-C";

    /// <exception cref="S3Exception">MalformedXML, or what is wrong with the method or the key.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        XmlElement configuration = XmlInput.Parse(document, Root);
        _ = Read(configuration);
        return XmlText.Render(configuration);
    }

    /// <summary>What was set for a bucket; null: nothing.</summary>
    public static EncryptionRequest? Read(BucketSettings settings) =>
        settings.Find(Name) is { } text ? Read(Load(text)) : null;

    public static bool BlocksCustomerKeys(BucketSettings settings) =>
        settings.Find(Name) is { } text && ReadBlocked(Load(text)).Contains(CustomerKeys);

    /// <summary>Reads a stored document: the default encryption, and whether the document has a list of blocked types.</summary>
    public static (EncryptionRequest? Default, bool HasBlockedTypes) Describe(string text)
    {
        XmlElement configuration = Load(text);
        return (Read(configuration), configuration.Child("Rule")!.Child(Blocked) is not null);
    }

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
