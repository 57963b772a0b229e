using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.S3.Requests;
using Cairn.Security;
using Cairn.Security.Identities.Sessions;

namespace Cairn.Admin.Sts;

/// <summary>The documents of the token service.</summary>
internal static class StsXml
{
    private const string Namespace = "https://sts.amazonaws.com/doc/2011-06-15/";

    /// <summary>How AWS's answers name who asks: the user, and for temporary keys the session as well.</summary>
    public static string IdOf(Identity identity)
    {
        string id = identity.Kind == IdentityKind.Root ? identity.Account.Id : identity.Name;
        return identity.Session is { } session ? $"{id}:{session.Name}" : id;
    }

    public static void OpenRoot(XmlOutput xml, string name) => xml.Open(Encoding.ASCII.GetBytes($"{name} xmlns=\"{Namespace}\""));

    public static void Close(XmlOutput xml, string name) => xml.Close(Encoding.ASCII.GetBytes(name));

    public static void Write(XmlOutput xml, string name, Action<XmlOutput> write)
    {
        xml.Open(Encoding.ASCII.GetBytes(name));
        write(xml);
        Close(xml, name);
    }

    public static void WriteKeys(XmlOutput xml, SessionKeys keys)
    {
        xml.Open("Credentials"u8);
        xml.Element("AccessKeyId"u8, keys.Credential.AccessKey);
        xml.Element("SecretAccessKey"u8, keys.Credential.SecretKey);
        xml.Element("SessionToken"u8, keys.Credential.SessionToken);
        xml.Element("Expiration"u8, keys.Expires);
        xml.Close("Credentials"u8);
    }

    /// <summary>Writes the document of an error; the status is set.</summary>
    public static async Task WriteErrorAsync(S3Call call, S3Error error)
    {
        using var xml = new XmlOutput();
        OpenRoot(xml, "ErrorResponse");
        xml.Open("Error"u8);
        xml.Element("Type"u8, error.Status < 500 ? "Sender" : "Receiver");
        xml.Element("Code"u8, error.Code);
        xml.Element("Message"u8, error.Message);
        xml.Close("Error"u8);
        xml.Element("RequestId"u8, call.RequestId);
        Close(xml, "ErrorResponse");
        await xml.RespondAsync(call, error.Status);
    }
}
