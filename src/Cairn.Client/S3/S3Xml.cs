using System.Globalization;
using System.Xml;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Reads answers. External entities and document types are refused.</summary>
public static class S3Xml
{
    private static readonly XmlReaderSettings Settings = new() { DtdProcessing = DtdProcessing.Prohibit };

    /// <summary>Reads the whole body; an error inside a 200 answer is an exception as well.</summary>
    public static async Task<XElement> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using XmlReader reader = Open(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        XElement root = XElement.Load(reader);
        if (root.Name.LocalName == "Error")
        {
            throw S3Exception.From(response, root);
        }

        return root;
    }

    public static string Text(XElement parent, string name) => OptionalText(parent, name) ?? "";

    public static string? OptionalText(XElement parent, string name) =>
        parent.Element(parent.Name.Namespace + name)?.Value;

    public static long Number(XElement parent, string name) =>
        long.Parse(Text(parent, name), NumberStyles.None, CultureInfo.InvariantCulture);

    public static DateTimeOffset Time(XElement parent, string name) =>
        DateTimeOffset.Parse(Text(parent, name), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    /// <summary>Whether a body is an error document. Only its start is parsed.</summary>
    internal static bool IsError(byte[] body)
    {
        if (body.AsSpan().IndexOf("<Error"u8) < 0)
        {
            return false;
        }

        try
        {
            using XmlReader reader = Open(body);
            return reader.MoveToContent() == XmlNodeType.Element && reader.LocalName == "Error";
        }
        catch (XmlException)
        {
            return false;
        }
    }

    // A server that keeps a connection alive may send whitespace even before the XML declaration.
    private static XmlReader Open(byte[] body)
    {
        int start = Math.Max(0, body.AsSpan().IndexOfAnyExcept(" \t\r\n"u8));
        return XmlReader.Create(new MemoryStream(body, start, body.Length - start), Settings);
    }
}
