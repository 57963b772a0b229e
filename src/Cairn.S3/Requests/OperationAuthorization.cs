using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Security.Policies;

namespace Cairn.S3.Requests;

/// <summary>Asks for the action of the operation's row; what has no row is refused.</summary>
internal static class OperationAuthorization
{
    /// <summary>
    /// An action that nobody is granted by name; whoever may do everything may hear why a request is wrong.
    /// </summary>
    private const string NoAction = "s3:UnknownOperation";

    public static S3Error? Check(S3Call call, OperationMatch match)
    {
        OperationRow? row = match.Row;
        if (CheckRow(call, row) is { } denied && !IsDecidedLater(call, row))
        {
            return denied;
        }

        if (row is not null)
        {
            return row.Handler is null
                ? S3Error.NotImplemented.Because($"The operation {row.Name} is not implemented.{row.Alternative}")
                : null;
        }

        return Explain(match);
    }

    /// <summary>Asks for the action of a row alone.</summary>
    public static S3Error? CheckRow(S3Call call, OperationRow? row)
    {
        if (row?.ReplicationAction is { } replication && call.IsReplication)
        {
            // Policies for replication do not allow the action on versions. But where one denies it, it counts here, too.
            return row.VersionAction is not null
                && call.Authorize(row.VersionAction, call.Bucket, call.Key) is { } denied
                && call.Decision.Reason is AccessReason.StatementDenies or AccessReason.ValueIsNotKnown
                    ? denied
                    : call.Authorize(row.Action, call.Bucket, call.Key) ?? call.Authorize(replication, call.Bucket, call.Key);
        }

        string action = row is null
            ? NoAction
            : row.VersionAction is not null && call.Query.FindText("versionId") is not null
                ? row.VersionAction
                : row.Action;
        return call.Authorize(action, call.Bucket, call.Key);
    }

    // An upload form carries its signature among its fields: nobody can tell yet who sends it.
    // The list of buckets has only those that the caller may see; strangers get none.
    private static bool IsDecidedLater(S3Call call, OperationRow? row) => row is { IsAuthorizedByKey: true }
        && (call.Bucket.Length > 0 ? BucketName.IsValid(call.Bucket) : call.Signature.Signer is not null);

    private static S3Error Explain(OperationMatch match) => match.Kind switch
    {
        OperationMatchKind.WrongMethod => S3Error.MethodNotAllowed,
        OperationMatchKind.ListingOfObject => S3Error.InvalidRequest.Because(
            "Versions and uploads can be listed only on a bucket. Remove the key from the path and pass it as the prefix."),
        OperationMatchKind.Conflicting => S3Error.InvalidArgument
            .Because("Conflicting query string parameters: " + match.Conflict),
        _ => S3Error.NotImplemented,
    };
}
