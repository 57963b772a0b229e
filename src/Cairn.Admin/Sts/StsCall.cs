using System.Globalization;
using System.Text;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.S3.Requests;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.Sts;

/// <summary>A request to the token service.</summary>
/// <param name="request">The request; its signature is verified where the operation needs one.</param>
/// <param name="parameters">Of the query and of the form in the body.</param>
/// <param name="services">What the operation works on.</param>
public sealed class StsCall(S3Call request, S3Query parameters, StsServices services)
{
    /// <summary>Clients of MinIO name no session.</summary>
    private const string UsualName = "session";

    /// <summary>
    /// What would make the keys worth less, or depend on more, than Cairn knows: to ignore it would give more than was asked for.
    /// </summary>
    private static readonly string[] Unsupported =
        ["PolicyArns.", "Tags.", "TransitiveTagKeys.", "SerialNumber", "TokenCode", "SourceIdentity", "ProvidedContexts."];

    public S3Call Request => request;

    public StsServices Services => services;

    /// <summary>Who signed.</summary>
    public Signer Caller => request.Signature.Signer!;

    public CancellationToken Cancellation => request.Cancellation;

    /// <summary>A parameter; null when absent or empty.</summary>
    public string? Find(string name) => parameters.FindText(name);

    /// <summary>Reads what all operations that give keys have in common.</summary>
    /// <exception cref="S3Exception">It asks for what there is not.</exception>
    public SessionRequest ReadSession()
    {
        foreach (KeyValuePair<string, string> parameter in parameters.Parameters)
        {
            if (parameter.Value.Length > 0
                && Unsupported.Any(name => parameter.Key.StartsWith(name, StringComparison.Ordinal)))
            {
                throw new S3Exception(S3Error.NotImplemented.Because($"The parameter {parameter.Key} is not implemented. Omit it."));
            }
        }

        TimeSpan? duration = null;
        if (Find("DurationSeconds") is { } text)
        {
            duration = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds)
                ? TimeSpan.FromSeconds(seconds)
                : throw new S3Exception(StsErrors.ValidationError.Because($"DurationSeconds must be a number, not '{text}'."));
        }

        string? policy = Find("Policy") is { } json
            ? Encoding.UTF8.GetString(MinioRestrictions.Keep(request, Encoding.UTF8.GetBytes(json)).Span)
            : null;
        return new SessionRequest(Find("RoleSessionName") ?? UsualName, duration, policy);
    }

    /// <summary>Issues keys to somebody for whom a provider vouches, who signs nothing himself.</summary>
    /// <exception cref="S3Exception">There are none for him, or not as he wants them.</exception>
    public async Task<SessionKeys> IssueAsync(Account account, FederatedUser user, SessionRequest session)
    {
        (SessionKeys? keys, IdentityProblem? problem) =
            await services.Identities.Of(account).Sessions.IssueAsync(user, session, Cancellation);
        if (keys is null)
        {
            throw new S3Exception(problem!.ToError());
        }

        request.Audit?.IssuedKey = keys.Credential.AccessKey;
        request.Signature = RequestSignature.Anonymous with { Identity = keys.Identity };
        return keys;
    }

    /// <summary>Answers with a result.</summary>
    /// <param name="operation">Its name.</param>
    /// <param name="write">Writes what the result holds.</param>
    public async Task<S3Error?> AnswerAsync(string operation, Action<XmlOutput> write)
    {
        using var xml = new XmlOutput();
        StsXml.OpenRoot(xml, operation + "Response");
        StsXml.Write(xml, operation + "Result", write);
        StsXml.Write(xml, "ResponseMetadata", inner => inner.Element("RequestId"u8, request.RequestId));
        StsXml.Close(xml, operation + "Response");
        await xml.RespondAsync(request);
        return null;
    }

    /// <summary>Answers with temporary keys.</summary>
    public Task<S3Error?> AnswerAsync(string operation, SessionKeys keys, Action<XmlOutput> writeMore) =>
        AnswerAsync(operation, xml =>
        {
            xml.Open("AssumedRoleUser"u8);
            xml.Element("AssumedRoleId"u8, StsXml.IdOf(keys.Identity));
            xml.Element("Arn"u8, keys.Identity.CallerArn);
            xml.Close("AssumedRoleUser"u8);
            StsXml.WriteKeys(xml, keys);
            writeMore(xml);
        });
}
