using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Events;

namespace Cairn.Delivery.Events;

/// <summary>The setting that says which events of a bucket go to which target.</summary>
public static class NotificationDocument
{
    public const string Name = "notification";

    /// <summary>Stands before a target's name in rules. A region between the last two colons is accepted.</summary>
    public const string ArnStart = "arn:minio:sqs::";

    /// <summary>S3's limits.</summary>
    private const int MostRules = 100;

    private const int LongestText = 1024;

    /// <summary>Leaves room for the other settings in the bucket's document.</summary>
    private const int MostBytes = 64 << 10;

    /// <summary>The rules of a bucket; read once for each change of its settings.</summary>
    public static IReadOnlyList<EventRule> Find(BucketSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return settings.Read(static all => all.Find(Name) is { } text ? Read(text) : []);
    }

    /// <summary>Checks a client's document.</summary>
    /// <returns>The text to keep; null when it has no rules.</returns>
    /// <exception cref="S3Exception">It is malformed, or asks for what is never sent.</exception>
    public static string? Parse(ReadOnlyMemory<byte> document)
    {
        IReadOnlyList<XmlElement> elements = ElementsOf(document);

        // 'mc event add --ignore-existing' sends a rule that is there once more.
        elements = [.. elements.DistinctBy(ReadRule)];
        string[] ids = [.. elements.Select(element => ReadRule(element).Id).Where(id => id.Length > 0)];
        return elements.Count > MostRules || document.Length > MostBytes
                ? throw Invalid(
                    $"A bucket can have at most {MostRules} event rules, and all rules together can have at most {MostBytes} bytes.")
            : ids.Distinct().Count() < ids.Length ? throw Invalid("Two rules have the same Id.")
            : elements.Count == 0 ? null
            : Render(elements);
    }

    public static string Render(IReadOnlyList<XmlElement> rules)
    {
        using var xml = new XmlOutput();
        xml.OpenResult("NotificationConfiguration"u8);
        xml.Elements(rules);
        xml.Close("NotificationConfiguration"u8);
        return Encoding.UTF8.GetString(xml.Bytes.Span);
    }

    private static IReadOnlyList<XmlElement> ElementsOf(ReadOnlyMemory<byte> document) =>
        [.. XmlInput.Parse(document, "NotificationConfiguration").ChildrenNamed("QueueConfiguration")];

    public static EventRule[] Read(string text) => [.. ElementsOf(Encoding.UTF8.GetBytes(text)).Select(ReadRule)];

    private static EventRule ReadRule(XmlElement rule)
    {
        Dictionary<string, string> filters = [];
        foreach (XmlElement filter in rule.Child("Filter")?.Child("S3Key")?.Children ?? [])
        {
            string? name = filter.ChildText("Name")?.Trim().ToLowerInvariant();
            string value = filter.ChildText("Value") ?? "";
            if (name is not ("prefix" or "suffix") || value.Length > LongestText || !filters.TryAdd(name, value))
            {
                throw Invalid($"A filter can have one prefix and one suffix, each of at most {LongestText} characters.");
            }
        }

        return rule.ChildText("Queue")?.Trim().Split(':') is ["arn", _, "sqs", _, { Length: > 0 } id, { Length: > 0 } kind]
            ? new EventRule(
                rule.ChildText("Id") ?? "",
                $"{id}:{kind}".ToLowerInvariant(),
                EventNames.Parse([.. rule.ChildrenNamed("Event").Select(name => name.Text.Trim())]),
                filters.GetValueOrDefault("prefix", ""),
                filters.GetValueOrDefault("suffix", ""))
            : throw Invalid($"A specified destination ARN is not well-formed. Accepted: {ArnStart}NAME:KIND, such as NAME:webhook.");
    }

    private static S3Exception Invalid(string reason) => new(S3Error.InvalidArgument.Because(reason));
}
