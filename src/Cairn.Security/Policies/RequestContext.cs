using Cairn.Security.Policies.Conditions;

namespace Cairn.Security.Policies;

/// <summary>What conditions of policies may ask about a request.</summary>
/// <remarks>
/// Purpose: a value is looked up only when a statement that fits the request compares it. Who asks is not part of it:
/// such values come from the identity, so that no header can pass for one.
/// </remarks>
public abstract class RequestContext
{
    /// <summary>The value of a condition key.</summary>
    /// <param name="key">
    /// As <see cref="ConditionKeys"/> spells it, such as <c>aws:SourceIp</c>, <c>s3:prefix</c> or
    /// <c>s3:x-amz-acl</c>; for the key of a tag with the slash, <c>s3:ExistingObjectTag/</c>.
    /// </param>
    /// <param name="tag">The tag whose value is asked for; empty for other keys.</param>
    /// <returns>Nothing when the request has no such value.</returns>
    public abstract ConditionValue Find(string key, string tag);

    /// <summary>The value of a key that is the same in every request, because Cairn lacks that AWS feature.</summary>
    /// <returns>Nothing for any other key.</returns>
    protected static ConditionValue FindConstant(string key) => key switch
    {
        "aws:MultiFactorAuthPresent" or "aws:ViaAWSService" or "aws:PrincipalIsAWSService" => ConditionValue.Of(false),
        _ => default,
    };
}
