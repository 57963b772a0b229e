using Cairn.Http.Calls;
using Cairn.Http.Errors;

namespace Cairn.Http.Xml;

/// <summary>The document that says to clients of S3 what went wrong.</summary>
public static class ErrorDocument
{
    /// <summary>The x-amz-id-2 of every answer: which process gave it.</summary>
    public static string HostId { get; } = Convert.ToBase64String(Guid.NewGuid().ToByteArray());

    public static async Task WriteAsync(ApiCall call, S3Error error)
    {
        using var xml = new XmlOutput();
        Render(xml, call, error);
        await xml.RespondAsync(call, error.Status);
    }

    /// <summary>Responds in the format of S3 Control, which has one more element around the error.</summary>
    public static async Task WriteWrappedAsync(ApiCall call, S3Error error)
    {
        using var xml = new XmlOutput();
        xml.Open("ErrorResponse"u8);
        Render(xml, call, error);
        xml.Close("ErrorResponse"u8);
        await xml.RespondAsync(call, error.Status);
    }

    /// <summary>Writes the error element; it has no namespace.</summary>
    public static void Render(XmlOutput xml, ApiCall call, S3Error error)
    {
        xml.Open("Error"u8);
        xml.Element("Code"u8, error.Code);
        xml.Element("Message"u8, error.Message);
        foreach (KeyValuePair<string, string> detail in error.Details)
        {
            xml.Element(detail.Key, detail.Value);
        }

        // An error may be about something else than the request's address: a copy fails for its source, too.
        ElementUnlessGiven(xml, error, "BucketName", call.Bucket);
        ElementUnlessGiven(xml, error, "Key", call.Key);
        ElementUnlessGiven(xml, error, "Resource", call.Target.Path.ToString());
        xml.Element("RequestId"u8, call.RequestId);
        xml.Element("HostId"u8, HostId);
        xml.Close("Error"u8);
    }

    private static void ElementUnlessGiven(XmlOutput xml, S3Error error, string name, string? text)
    {
        if (text is { Length: > 0 } && !error.Has(name))
        {
            xml.Element(name, text);
        }
    }
}
