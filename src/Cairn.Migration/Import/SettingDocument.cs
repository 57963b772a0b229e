using System.Text;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;

namespace Cairn.Migration.Import;

/// <summary>Inspects the XML and JSON documents of bucket settings and policies.</summary>
public static class SettingDocument
{
    internal const string Versioning = "versioning";
    internal const string ObjectLock = "object-lock";
    internal const string Policy = "policy";
    internal const string Lifecycle = "lifecycle";
    internal const string Notification = "notification";
    internal const string Replication = "replication";
    internal const string Quota = "quota";

    /// <summary>The settings that a migration reads. The policy comes last, because it may deny the other changes.</summary>
    internal static readonly string[] Names =
    [
        Versioning, ObjectLock, "encryption", "tagging", "cors", "website", Lifecycle, Notification, Quota, Replication,
        "publicAccessBlock", Policy,
    ];

    /// <summary>Whether a document sets anything. For an unused setting, MinIO returns an empty element or a quota of 0.</summary>
    public static bool HasContent(byte[] document)
    {
        string text = Encoding.UTF8.GetString(document).Trim();
        if (text.StartsWith('{'))
        {
            return text.Any(character => character is >= '1' and <= '9');
        }

        try
        {
            return XDocument.Parse(text).Root!.HasElements;
        }
        catch (XmlException)
        {
            // The target explains what is wrong with the document.
            return text.Length > 0;
        }
    }

    /// <summary>Compares two documents, ignoring order, formatting, rule IDs and elements that only state a default.</summary>
    internal static bool AreEquivalent(string left, string right) => Normalize(left) == Normalize(right);

    /// <summary>Removes children of the root element.</summary>
    internal static string Without(string document, params string[] names)
    {
        XElement root = XElement.Parse(document);
        root.Elements().Where(element => names.Contains(element.Name.LocalName)).Remove();
        return root.ToString(SaveOptions.DisableFormatting);
    }

    private static string Normalize(string document) =>
        document.TrimStart().StartsWith('<') ? NormalizeChildren(XElement.Parse(document)) : Normalize(JsonElement.Parse(document));

    private static string NormalizeChildren(XElement parent) => Join(
        from element in parent.Elements()
        let name = element.Name.LocalName
        let value = element.HasElements ? NormalizeChildren(element) : NormalizeValue(name, element.Value)
        where value.Length > 0 && name is not ("ID" or "Id")
        select $"{name}({value})");

    private static string NormalizeValue(string name, string value) => name switch
    {
        "Date" => value.Split('T')[0],
        "Name" => value.ToLowerInvariant(),
        not ("Key" or "Value" or "Prefix") when value == "false" => "",
        _ => value,
    };

    private static string Normalize(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => $"{{{Join(element.EnumerateObject().Select(member => $"{member.Name}({Normalize(member.Value)})"))}}}",
        JsonValueKind.Array => Join(element.EnumerateArray().Select(Normalize)),
        _ => element.ToString(),
    };

    private static string Join(IEnumerable<string> items) => string.Join('\n', items.Order(StringComparer.Ordinal));
}
