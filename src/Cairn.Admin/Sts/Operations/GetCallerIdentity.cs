using Cairn.Http.Errors;
using Cairn.Security;

namespace Cairn.Admin.Sts.Operations;

/// <summary>Says whose keys signed the request. Nobody needs a right for that.</summary>
internal static class GetCallerIdentity
{
    public static Task<S3Error?> HandleAsync(StsCall call)
    {
        Identity identity = call.Caller.Identity;
        return call.AnswerAsync("GetCallerIdentity", xml =>
        {
            xml.Element("Arn"u8, identity.CallerArn);
            xml.Element("UserId"u8, StsXml.IdOf(identity));
            xml.Element("Account"u8, identity.Account.Id);
        });
    }
}
