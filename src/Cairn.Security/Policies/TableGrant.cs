namespace Cairn.Security.Policies;

/// <summary>The permissions on a table for which the catalog vended credentials.</summary>
/// <param name="Table">NAMESPACE/TABLE, as in a policy's resource, when the credentials were issued.</param>
/// <param name="Actions">The s3tables actions that the caller needed.</param>
public sealed record TableGrant(string Table, IReadOnlyList<string> Actions)
{
    /// <summary>Identifies the table across renames. It is null if an older release issued the credentials.</summary>
    public string? TableId { get; init; }

    /// <summary>Whether the caller's current policies allow all the actions, in the context of an S3 request.</summary>
    internal bool IsHeld(AccessRequest request, CallerPolicies own) =>
        (TableId is null ? Table : request.VendedTableName) is { } name && Actions.All(action =>
            AccessRules.Evaluate(new(request.Identity, action, Bucket: "", name)
            {
                Policies = own, Context = request.Context, TablesBucket = request.TablesBucket,
            }) == AccessVerdict.Allowed);
}
