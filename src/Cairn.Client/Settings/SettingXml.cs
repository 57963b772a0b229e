using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace Cairn.Client.Settings;

/// <summary>Reads and writes the XML of bucket settings. Namespaces are ignored, because servers differ.</summary>
/// <remarks>Invariant: white space is kept. A lifecycle rule for the prefix " " must not expire every object.</remarks>
public static class SettingXml
{
    private static readonly XmlWriterSettings Exact =
        new() { OmitXmlDeclaration = true, NewLineHandling = NewLineHandling.Entitize };

    /// <summary>Returns the root element, or null if the document is null or is not XML.</summary>
    public static XElement? TryParse(string? document)
    {
        string text = document?.TrimStart('\uFEFF').TrimStart() ?? "";
        try
        {
            return text.StartsWith('<') ? XElement.Parse(text, LoadOptions.PreserveWhitespace) : null;
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>Writes a document without changing any text in it.</summary>
    public static string Write(XNode root)
    {
        StringBuilder text = new();
        using (XmlWriter writer = XmlWriter.Create(text, Exact))
        {
            root.WriteTo(writer);
        }

        return text.ToString();
    }

    /// <summary>Returns the descendants that have one of the names. They may be removed during the iteration.</summary>
    public static XElement[] Named(this XElement parent, params string[] names) =>
        [.. parent.Descendants().Where(element => names.Contains(element.Name.LocalName))];

    /// <summary>Returns the trimmed text of the first descendant with this name that has any, or null.</summary>
    public static string? FindText(this XElement parent, string name) =>
        parent.Named(name).Select(element => element.Value.Trim()).FirstOrDefault(text => text.Length > 0);

    /// <summary>Whether an element has the value, in any case. It is false for a null or invalid document.</summary>
    public static bool Has(string? document, string element, string value) =>
        value.Equals(TryParse(document)?.FindText(element), StringComparison.OrdinalIgnoreCase);
}
