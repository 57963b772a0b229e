using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Cairn.Client.Settings;

namespace Cairn.Migration.Import;

/// <summary>Inspects the XML and JSON documents of bucket settings and policies.</summary>
public static class SettingDocument
{
    /// <summary>Whether a document sets anything. For an unused setting, MinIO returns an empty element or a quota of 0.</summary>
    public static bool HasContent(byte[] document)
    {
        string text = Encoding.UTF8.GetString(document).Trim();
        if (text.StartsWith('{'))
        {
            return text.Contains("\"Effect\"", StringComparison.OrdinalIgnoreCase)
                || text.Any(character => character is >= '1' and <= '9');
        }

        // If the document is malformed, the target explains what is wrong with it.
        return SettingXml.TryParse(text)?.HasElements ?? text.Length > 0;
    }

    /// <summary>Compares two documents, ignoring order, formatting, rule IDs and elements that only state a default.</summary>
    internal static bool AreEquivalent(string left, string right) => Normalize(left) == Normalize(right);

    private static string Normalize(string document) => SettingXml.TryParse(document) is { } root
        ? NormalizeChildren(root)
        : Normalize(JsonElement.Parse(document.TrimStart('\uFEFF')));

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
        "Key" or "Value" or "Prefix" => value,
        _ when value == "false" => "",
        _ => value.Trim(),
    };

    private static string Normalize(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => $"{{{Join(element.EnumerateObject().Select(member => $"{member.Name}({Normalize(member.Value)})"))}}}",
        JsonValueKind.Array => Join(element.EnumerateArray().Select(Normalize)),
        _ => element.ToString(),
    };

    private static string Join(IEnumerable<string> items) => string.Join('\n', items.Order(StringComparer.Ordinal));
}
