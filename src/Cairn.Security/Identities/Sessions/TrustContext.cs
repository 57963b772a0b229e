using Cairn.Security.Policies;
using Cairn.Security.Policies.Conditions;

namespace Cairn.Security.Identities.Sessions;

/// <summary>The values of condition keys in the request that began the session of a role.</summary>
internal sealed class TrustContext(SessionRecord session, AssumedRole role) : RequestContext
{
    public override ConditionValue Find(string key, string tag) => key switch
    {
        TrustKeys.ExternalId => ConditionValue.Of(role.ExternalId),
        TrustKeys.SessionName => ConditionValue.Of(session.Name),
        "aws:SourceIp" => ConditionValue.Of(role.SourceIp),
        "aws:SecureTransport" => ConditionValue.Of(role.IsSecure),
        "aws:UserAgent" => ConditionValue.Of(role.UserAgent),
        "aws:Referer" => ConditionValue.Of(role.Referer),
        "aws:RequestedRegion" => ConditionValue.Of(role.Region),
        "aws:CurrentTime" or "aws:EpochTime" => ConditionValue.Of(session.Started),
        _ => FindConstant(key),
    };
}
