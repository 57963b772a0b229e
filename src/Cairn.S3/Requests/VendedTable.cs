using Cairn.Http.Errors;
using Cairn.Security.Policies;

namespace Cairn.S3.Requests;

/// <summary>Looks up the table whose files vended credentials open, because its permissions follow its name.</summary>
/// <remarks>Invariant: until the name has been read, such credentials are allowed nothing.</remarks>
internal static class VendedTable
{
    public static bool IsUnread(S3Call call) =>
        call.Signature.Signer?.Policies?.VendedGrant?.TableId is not null && call.VendedTableName is null;

    public static async ValueTask<S3Error?> ReadAsync(S3Call call)
    {
        if (!IsUnread(call))
        {
            return null;
        }

        if (call.FindTableNameAsync is not { } find)
        {
            return S3Error.AccessDenied;
        }

        // An engine writes the files of a new table before it commits the table.
        TableGrant grant = call.Signature.Signer!.Policies!.VendedGrant!;
        call.VendedTableName = await find(grant.TableId!, call.Cancellation) ?? grant.Table;
        return null;
    }
}
