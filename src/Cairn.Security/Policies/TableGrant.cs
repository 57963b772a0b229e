namespace Cairn.Security.Policies;

/// <summary>The permissions on a table for which the catalog vended credentials.</summary>
/// <param name="Table">NAMESPACE/TABLE, as in a policy's resource.</param>
/// <param name="Actions">The s3tables actions that the caller needed.</param>
public sealed record TableGrant(string Table, IReadOnlyList<string> Actions)
{
    /// <summary>Whether the caller's current policies allow all the actions, in the context of an S3 request.</summary>
    internal bool IsHeld(AccessRequest request, CallerPolicies own) => Actions.All(action =>
        AccessRules.Evaluate(new(request.Identity, action, Bucket: "", Table)
        {
            Policies = own, Context = request.Context, TablesBucket = request.TablesBucket,
        }) == AccessVerdict.Allowed);
}
