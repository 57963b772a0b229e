using System.Text;

namespace Cairn.Http.Xml;

/// <summary>Writes a client's document again: what it says, without its white space, comments and namespaces.</summary>
public static class XmlText
{
    /// <param name="root">Was parsed, so that its names are those of a known document.</param>
    public static string Render(XmlElement root)
    {
        using var xml = new XmlOutput();
        byte[] name = Encoding.ASCII.GetBytes(root.Name);
        xml.OpenResult(name);
        Append(xml, root);
        xml.Close(name);
        return Encoding.UTF8.GetString(xml.Bytes.Span);
    }

    private static void Append(XmlOutput xml, XmlElement element)
    {
        if (element.Children.Count == 0)
        {
            // White space can belong to a key, and a rule for keys that begin with less would be about more objects.
            bool isExact = element.Name is "Prefix" or "Key" or "Value" or "KeyPrefixEquals" or "ReplaceKeyPrefixWith" or "ReplaceKeyWith";
            xml.Text(isExact ? element.Text : element.Text.AsSpan().Trim());
            return;
        }

        foreach (XmlElement child in element.Children)
        {
            byte[] name = Encoding.ASCII.GetBytes(child.Name);
            xml.Open(name);
            Append(xml, child);
            xml.Close(name);
        }
    }
}
