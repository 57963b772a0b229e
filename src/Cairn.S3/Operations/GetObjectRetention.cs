using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Versions;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class GetObjectRetention
{
    public static Task<S3Error?> HandleAsync(S3Call call) => LockedVersion.RespondAsync(call, Render);

    private static bool Render(XmlOutput xml, ObjectDescription version)
    {
        if (version.Retention is not { } retention)
        {
            return false;
        }

        xml.OpenResult("Retention"u8);
        xml.Element("Mode"u8, LockText.Format(retention.Mode));
        xml.Element("RetainUntilDate"u8, LockText.Format(retention.Until));
        xml.Close("Retention"u8);
        return true;
    }
}
