using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.TablesApi.Stores;

namespace Cairn.TablesApi.Access;

/// <summary>The holder of an API key, or a user of the store.</summary>
/// <param name="Name">Identifies the caller. It is not secret.</param>
/// <param name="May">As <see cref="TableUser.May"/>.</param>
internal sealed record Caller(string Name, Func<TablePermission, string, bool> May)
{
    public static Caller Nobody { get; } = new("", static (_, _) => false);

    /// <summary>Every caller of tables that ask for no key.</summary>
    public static Caller Anybody { get; } = new("anybody", static (_, _) => true);

    /// <summary>Null unless the caller is a user of the store.</summary>
    public TableUser? User { get; private init; }

    public TableAccess Access => field ??= new(Name, (action, space, table) => May(PermissionOf(action, table is null), $"{space}/{table}"))
    {
        Buckets = User is null ? null : async bucket => new CallerBucket(await User.OpenBucketAsync(bucket)),
        Inventories = User?.FindInventoryAsync,
    };

    public static Caller Of(TableUser user) => new("user " + user.Name, user.May) { User = user };

    public void Demand(TableAction action, string table) => Access.Demand(action, TableName.Parse(table));

    /// <summary>Call this before streaming a body, whose hash would be known only after the body had taken effect.</summary>
    public void DemandUnsignedBody()
    {
        if (User?.BodyHash is not null)
        {
            throw TableException.Invalid("The body of this request is streamed. Sign it with x-amz-content-sha256: UNSIGNED-PAYLOAD.");
        }
    }

    public static TablePermission PermissionOf(TableAction action, bool isNamespace) => action switch
    {
        TableAction.Read => isNamespace ? TablePermission.ReadNamespace : TablePermission.Read,
        TableAction.Write => isNamespace ? TablePermission.AlterNamespace : TablePermission.Write,
        TableAction.Create => isNamespace ? TablePermission.CreateNamespace : TablePermission.Create,
        TableAction.Alter => isNamespace ? TablePermission.AlterNamespace : TablePermission.Alter,
        TableAction.Drop => isNamespace ? TablePermission.DropNamespace : TablePermission.Drop,
        _ => throw new ArgumentOutOfRangeException(nameof(action)),
    };
}
