using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Versions;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class GetObjectLegalHold
{
    public static Task<S3Error?> HandleAsync(S3Call call) => LockedVersion.RespondAsync(call, Render);

    private static bool Render(XmlOutput xml, ObjectDescription version)
    {
        if (version.LegalHold is not { } isHeld)
        {
            return false;
        }

        xml.OpenResult("LegalHold"u8);
        xml.Element("Status"u8, LockText.FormatHold(isHeld));
        xml.Close("LegalHold"u8);
        return true;
    }
}
