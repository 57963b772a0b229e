using System.Globalization;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Cairn.Client.Settings;

namespace Cairn.Provisioning.Schema;

/// <summary>Converts a bucket setting between canonical JSON and S3's XML. The path of its field begins with the root element.</summary>
internal static class FieldXml
{
    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    /// <exception cref="ArgumentException">A value contains a character that XML cannot represent.</exception>
    public static string Write(Field setting, JsonNode value)
    {
        XDocument document = new();
        Add(document, setting, value);
        return SettingXml.Write(document.Root!);
    }

    /// <exception cref="ProvisioningException">The document has an element that would be lost.</exception>
    public static JsonNode? Read(Field setting, string xml)
    {
        XDocument document = XDocument.Parse(xml, LoadOptions.PreserveWhitespace);
        HashSet<string> known = [.. ListElementNames(setting)];
        return document.Descendants().FirstOrDefault(element => !known.Contains(element.Name.LocalName)) is { } unknown
            ? throw new ProvisioningException(
                $"The setting {setting.Name} has the unknown element {unknown.Name.LocalName}. Use the server's version of cairn.")
            : Find(document, setting);
    }

    private static IEnumerable<string> ListElementNames(Field field) =>
        field.Xml.Split('/').Concat(field.Kind == FieldKind.Tags ? ["Key", "Value"] : field.Children.SelectMany(ListElementNames));

    private static void Add(XContainer parent, Field field, JsonNode value)
    {
        string[] path = field.Xml.Split('/');
        foreach (string wrapper in path[..^1])
        {
            if (parent.Element(S3 + wrapper) is null)
            {
                parent.Add(new XElement(S3 + wrapper));
            }

            parent = parent.Element(S3 + wrapper)!;
        }

        XName name = S3 + path[^1];
        if (field.Kind == FieldKind.Tags)
        {
            parent.Add(value.AsObject().Select(tag =>
                new XElement(name, new XElement(S3 + "Key", tag.Key), new XElement(S3 + "Value", (string?)tag.Value))));
            return;
        }

        JsonNode?[] items = field.IsList ? [.. value.AsArray()] : [value];
        foreach (JsonNode item in items.OfType<JsonNode>())
        {
            XElement element = new(name, item is JsonValue ? item.ToString() : null);
            parent.Add(element);
            foreach (Field child in field.Children.Where(child => item[child.Name] is not null))
            {
                Add(element, child, item[child.Name]!);
            }
        }
    }

    private static JsonNode? Find(XContainer parent, Field field)
    {
        IEnumerable<XContainer> level = [parent];
        foreach (string name in field.Xml.Split('/'))
        {
            level = level.Elements().Where(element => element.Name.LocalName == name);
        }

        XElement[] found = [.. level.Cast<XElement>()];
        return found.Length == 0 ? null
            : field.Kind == FieldKind.Tags ? FieldValues.FromTags(found.Select(tag => (TextOf(tag, "key"), TextOf(tag, "value"))))
            : field.IsList ? new JsonArray([.. found.Select(element => Convert(element, field))])
            : Convert(found[0], field);

        static string TextOf(XElement tag, string name) => (string?)Find(tag, Field.Text(name)) ?? "";
    }

    private static JsonNode? Convert(XElement element, Field field) => field.Kind switch
    {
        FieldKind.Group => new JsonObject(
            field.Children.Select(child => KeyValuePair.Create(child.Name, Find(element, child))).Where(child => child.Value is not null)),
        FieldKind.Text => element.Value,

        // MinIO's client sends empty elements for values that it does not set.
        _ when string.IsNullOrWhiteSpace(element.Value) => null,
        FieldKind.Flag when bool.TryParse(element.Value, out bool flag) => flag,
        FieldKind.Number when long.TryParse(element.Value, CultureInfo.InvariantCulture, out long number) => number,
        _ => field.FindChoice(element.Value.Trim()) ?? element.Value,
    };
}
