using System.Xml.Linq;
using Cairn.Client.Settings;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Migration.Adaptation;

/// <summary>Removes the parts of an XML setting that Cairn does not implement.</summary>
/// <remarks>Invariant: an unknown condition removes its whole rule, which would otherwise apply to more.</remarks>
internal static class ForeignElements
{
    private static readonly string[] TargetKinds = ["webhook", "amqp", "kafka", "nats", "redis", "postgresql"];

    private static readonly string[] Events =
    [
        "s3:ObjectCreated:*", "s3:ObjectCreated:Put", "s3:ObjectCreated:Copy", "s3:ObjectCreated:Post",
        "s3:ObjectCreated:CompleteMultipartUpload",
        "s3:ObjectRemoved:*", "s3:ObjectRemoved:Delete", "s3:ObjectRemoved:DeleteMarkerCreated",
    ];

    /// <returns>Null if nothing of the setting remains.</returns>
    public static string? Remove(string name, string document, List<string> notes)
    {
        if (SettingXml.TryParse(document) is not { } root)
        {
            return document;
        }

        Action<XElement, ElementPruner>? adapt = name switch
        {
            Versioning => AdaptVersioning,
            ObjectLock => AdaptLock,
            Encryption => AdaptEncryption,
            Tagging => AdaptTags,
            Cors => AdaptCors,
            Ownership => static (controls, pruner) => pruner.KeepOnly(controls, "Rule ObjectOwnership"),
            PublicAccessBlock => static (block, pruner) =>
                pruner.KeepOnly(block, "BlockPublicAcls IgnorePublicAcls BlockPublicPolicy RestrictPublicBuckets"),
            Lifecycle => ForeignLifecycle.Adapt,
            Notification => AdaptNotifications,
            Website => AdaptWebsite,
            _ => null,
        };
        XElement original = new(root);
        adapt?.Invoke(root, new ElementPruner(notes));
        if (XNode.DeepEquals(root, original))
        {
            return document;
        }

        return root.HasElements ? SettingXml.Write(root) : null;
    }

    /// <summary>Returns default encryption with the target's current master key instead of a named one.</summary>
    public static string RemoveKeyName(string encryption, List<string> notes)
    {
        if (SettingXml.TryParse(encryption) is not { } root || root.FindText("KMSMasterKeyID") is not { } key)
        {
            return encryption;
        }

        root.Named("KMSMasterKeyID").Remove();
        notes.Add($"The bucket encrypts new objects with the current master key instead of the key {key}.");
        return SettingXml.Write(root);
    }

    private static void AdaptVersioning(XElement root, ElementPruner pruner)
    {
        root.Named("MfaDelete", "MFADelete").Where(element => element.Value.Trim() == "Disabled").Remove();
        pruner.KeepOnly(root, "Status");
    }

    private static void AdaptLock(XElement root, ElementPruner pruner)
    {
        pruner.KeepOnly(root, "ObjectLockEnabled Rule DefaultRetention Mode Days Years");
        root.Named("Days", "Years").Where(period => period.Value.Trim() is "" or "0").Remove();
        pruner.Drop(root.Named("Rule").Where(rule => rule.Named("Days", "Years").Length == 0));
    }

    private static void AdaptEncryption(XElement root, ElementPruner pruner)
    {
        pruner.KeepOnly(
            root,
            "Rule ApplyServerSideEncryptionByDefault SSEAlgorithm KMSMasterKeyID BucketKeyEnabled "
                + "BlockedEncryptionTypes EncryptionType");
        foreach (XElement algorithm in root.Named("SSEAlgorithm"))
        {
            if (algorithm.Value.Trim() == "AES256")
            {
                pruner.Drop(root.Named("KMSMasterKeyID"));
            }
            else if (algorithm.Value.Trim() != "aws:kms")
            {
                pruner.Note($"The bucket encrypts new objects with aws:kms instead of {algorithm.Value}.");
                algorithm.Value = "aws:kms";
            }
        }
    }

    private static void AdaptTags(XElement root, ElementPruner pruner)
    {
        pruner.KeepOnly(root, "TagSet Tag Key Value");
        pruner.Drop(root.Named("Tag").Where(ElementPruner.IsForeignTag));
    }

    private static void AdaptCors(XElement root, ElementPruner pruner)
    {
        pruner.KeepOnly(root, "CORSRule ID AllowedOrigin AllowedMethod AllowedHeader ExposeHeader MaxAgeSeconds");
        pruner.Drop(root.Descendants().Where(element => (element.Name.LocalName, element.Value.Trim()) switch
        {
            ("AllowedMethod", var method) => method is not ("GET" or "PUT" or "POST" or "DELETE" or "HEAD"),
            ("AllowedOrigin" or "AllowedHeader", var pattern) => pattern.Length == 0 || pattern.AsSpan().Count('*') > 1,
            ("ExposeHeader", var header) => header.Length == 0 || header.AsSpan().ContainsAny("*, "),
            _ => false,
        }));
        pruner.Drop(root.Elements()
            .Where(rule => rule.FindText("AllowedOrigin") is null || rule.FindText("AllowedMethod") is null));
    }

    private static void AdaptNotifications(XElement root, ElementPruner pruner)
    {
        const string Conditions = "S3Key FilterRule Name Value";
        pruner.Drop(root.Elements().Where(rule =>
            !TargetKinds.Contains(rule.FindText("Queue")?.Split(':')[^1], StringComparer.OrdinalIgnoreCase)
            || rule.Named("Filter").Any(filter => ElementPruner.HasOthers(filter, Conditions))));
        pruner.KeepOnly(root, $"QueueConfiguration Id Queue Event Filter {Conditions}");
        pruner.Drop(root.Named("Event").Where(name => !Events.Contains(name.Value.Trim())));
        pruner.Drop(root.Elements().Where(rule => rule.FindText("Event") is null));
    }

    private static void AdaptWebsite(XElement root, ElementPruner pruner)
    {
        const string Rule = "Condition KeyPrefixEquals HttpErrorCodeReturnedEquals "
            + "Redirect HostName Protocol HttpRedirectCode ReplaceKeyPrefixWith ReplaceKeyWith";
        pruner.Drop(root.Named("RoutingRule").Where(rule => ElementPruner.HasOthers(rule, Rule)
            || rule.FindText("HttpRedirectCode") is not (null or "301" or "302" or "303" or "307" or "308")));
        pruner.KeepOnly(
            root, $"IndexDocument Suffix ErrorDocument Key RedirectAllRequestsTo RoutingRules RoutingRule {Rule}");
        root.Named("Condition", "ErrorDocument", "RedirectAllRequestsTo", "RoutingRules")
            .Where(element => !element.HasElements || element.Value.Length == 0).Remove();
    }
}
