using System.Text;
using Cairn.Http;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;

namespace Cairn.Delivery.Replication;

/// <summary>The setting that says which objects of a bucket go to which target.</summary>
/// <param name="Rules">Those that are enabled, the highest priority first.</param>
public sealed record ReplicationDocument(IReadOnlyList<ReplicationRule> Rules)
{
    public const string Name = "replication";

    private const string Root = "ReplicationConfiguration";

    /// <summary>Leaves room for the other settings in the bucket's document.</summary>
    private const int MostBytes = 64 << 10;

    /// <summary>S3's limit for an object.</summary>
    private const int MostTags = 10;

    private static readonly string[] Headers =
        ["cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires"];

    /// <summary>The rules of a bucket; read once for each change of its settings.</summary>
    public static ReplicationDocument Find(BucketSettings settings) => settings.Read(static all => new ReplicationDocument(
        all.Find(Name) is { } text ? [.. Read(text).Where(rule => rule.IsEnabled).OrderByDescending(rule => rule.Priority)] : []));

    /// <summary>Checks a client's document.</summary>
    /// <returns>The text to keep.</returns>
    /// <exception cref="S3Exception">It is malformed.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        XmlElement root = XmlInput.Parse(document, Root);
        string[] ids = [.. root.ChildrenNamed("Rule").Select(rule => rule.ChildText("ID") ?? "").Where(id => id.Length > 0)];
        if (document.Length > MostBytes || ReadRules(root).Length == 0 || ids.Distinct().Count() < ids.Length)
        {
            throw Invalid(
                "A replication configuration needs at least one rule, a unique ID for each rule, "
                    + $"and a total size of at most {MostBytes} bytes.");
        }

        using var xml = new XmlOutput();
        xml.OpenResult("ReplicationConfiguration"u8);
        xml.Elements(root.Children);
        xml.Close("ReplicationConfiguration"u8);
        return Encoding.UTF8.GetString(xml.Bytes.Span);
    }

    /// <summary>Those of one target.</summary>
    public ReplicationRule[] For(RemoteTarget target) => [.. Rules.Where(target.IsNamedBy)];

    /// <summary>Changes when what a target gets does.</summary>
    public static string DigestOf(ReplicationRule[] rules) =>
        rules.Length == 0 ? "" : ReplicaMark.Digest(string.Concat(rules.Select(rule => rule.Digest)));

    public static ReplicationRule[] Read(string text) => ReadRules(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root));

    private static ReplicationRule[] ReadRules(XmlElement root) =>
        [.. root.ChildrenNamed("Rule").Select(rule => ReadRule(rule, root.ChildText("Role")?.Trim() ?? ""))];

    private static ReplicationRule ReadRule(XmlElement rule, string role)
    {
        XmlElement?[] filters = [rule.Child("Filter")?.Child("And"), rule.Child("Filter"), rule];
        string[] prefixes = [.. filters.Select(filter => filter?.ChildText("Prefix") ?? "").Where(prefix => prefix.Length > 0)];
        XmlElement? changes = rule.Child("Transformation");
        (string From, string To) rename =
            (changes?.Child("RenamePrefix")?.ChildText("From") ?? "", changes?.Child("RenamePrefix")?.ChildText("To") ?? "");
        string prefix = prefixes.FirstOrDefault("");
        string destination = rule.Child("Destination")?.ChildText("Bucket")?.Trim() ?? throw Invalid("A rule needs a Destination.");
        string? storageClass = rule.Child("Destination")!.ChildText("StorageClass")?.Trim();
        long priority = 0;
        Demand(prefixes.Length <= 1, "A rule can have only one prefix.");
        Demand(
            prefix.StartsWith(rename.From, StringComparison.Ordinal),
            "The rule's prefix must begin with the prefix that RenamePrefix replaces.");
        Demand(rule.Child("Priority")?.TryReadNumber(out priority) != false, "Priority must be an integer.");
        Demand(storageClass?.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_') != false, "The StorageClass is not valid.");
        return new ReplicationRule
        {
            // Older releases of MinIO's client name the target as the role.
            Destination = role.StartsWith("arn:minio:", StringComparison.Ordinal) ? role : destination,
            IsEnabled = IsEnabled(rule),
            Priority = priority,
            Prefix = prefix,

            // MinIO's client sends a tag without a key where it means none.
            Tags = [.. filters.SelectMany(filter => ReadPairs(filter, "Tag")).Where(tag => tag.Key.Length > 0)],
            SendsMarkers = IsEnabled(rule.Child("DeleteMarkerReplication")),
            SendsRemovals = IsEnabled(rule.Child("DeleteReplication")),
            SendsExisting = IsEnabled(rule.Child("ExistingObjectReplication")),
            StorageClass = storageClass is "" ? null : storageClass,
            Rename = rename,
            MetadataChanges = (
                [.. ReadPairs(changes, "SetMetadata").Select(ReadHeader).DistinctBy(header => header.Key)],
                [.. ReadNames("RemoveMetadata").Select(name => ReadHeader(new(name, "")).Key)]),
            TagChanges = (changes?.Child("SetTags") is { } tags ? TagSet.Parse(tags, MostTags) : [], [.. ReadNames("RemoveTag")]),
            Digest = ReplicaMark.Digest(Flatten(rule)),
        };

        IEnumerable<string> ReadNames(string name) => changes?.ChildrenNamed(name).Select(element => element.Text) ?? [];
    }

    private static string Flatten(XmlElement element) =>
        $"<{element.Name}>{(element.Children.Count == 0 ? element.Text : string.Concat(element.Children.Select(Flatten)))}\0";

    private static IEnumerable<KeyValuePair<string, string>> ReadPairs(XmlElement? parent, string name) =>
        parent?.ChildrenNamed(name).Select(pair => KeyValuePair.Create(pair.ChildText("Key") ?? "", pair.ChildText("Value") ?? "")) ?? [];

    /// <summary>Any other header would let the owner of a bucket use the rights of the target's key for more than copies.</summary>
    private static KeyValuePair<string, string> ReadHeader(KeyValuePair<string, string> header)
    {
        string name = header.Key.Trim().ToLowerInvariant();
        Demand(
            (Headers.Contains(name) || name.StartsWith(HeaderText.UserPrefix, StringComparison.Ordinal))
                && name != ReplicaMark.Header && HeaderText.IsName(name) && !HeaderText.ContainsControl(header.Value),
            $"A metadata name must be {HeaderText.UserPrefix}NAME or one of {string.Join(", ", Headers)}. "
                + "Metadata must not contain control characters.");
        return new(name, header.Value);
    }

    private static bool IsEnabled(XmlElement? element) => element is not null && element.ChildText("Status")?.Trim() switch
    {
        "Enabled" => true,
        "Disabled" => false,
        "" or null when element.Name != "Rule" => false,
        _ => throw Invalid($"The Status of {element.Name} must be Enabled or Disabled."),
    };

    private static void Demand(bool holds, string reason)
    {
        if (!holds)
        {
            throw Invalid(reason);
        }
    }

    private static S3Exception Invalid(string reason) => new(S3Error.InvalidArgument.Because(reason));
}
