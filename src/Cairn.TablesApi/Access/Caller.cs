using System.Diagnostics;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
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

    /// <summary>Whether the caller may make the nodes connect to an address of its choice.</summary>
    public Func<bool> MayNameBrokers { get; init; } = static () => false;

    /// <summary>Null if no store can end this caller.</summary>
    public CallerOrigin? Origin { get; init; }

    /// <summary>Throws if the credential itself is no longer valid, and otherwise reloads its permissions.</summary>
    public Func<CancellationToken, Task> RecheckAsync { private get; init; } = static _ => Task.CompletedTask;

    /// <summary>The timestamp at which the credential was verified.</summary>
    public long AdmittedAt { get; } = Stopwatch.GetTimestamp();

    public TableAccess Access => field ??= new(Name, (action, space, table) => May(PermissionOf(action, table is null), $"{space}/{table}"))
    {
        Buckets = User is null ? null : async bucket => new CallerBucket(await User.OpenBucketAsync(bucket)),
        Inventories = User?.FindInventoryAsync,
        GetOrigin = () => Origin?.Text,
        HoldsAsync = (origin, token) => Origin?.Read(origin).HoldsAsync(token) ?? ValueTask.FromResult(true),
    };

    public static Caller Of(TableUser user) => new("user " + user.Name, user.May)
    {
        User = user,
        MayNameBrokers = user.MaySetTargets,
        Origin = user.Origin,
        RecheckAsync = _ => user.RefreshAsync(),
    };

    /// <summary>Checks that nothing has ended this caller since its sign-in, and reloads its permissions.</summary>
    /// <exception cref="NotSignedInException">The caller has ended, even if its credential is valid again.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RecheckAsync(cancellationToken);
            if (Origin is not null && !await Origin.HoldsAsync(cancellationToken))
            {
                throw new NotSignedInException("Your access was revoked after you signed in. Sign in again.");
            }
        }
        catch (S3Exception failure)
        {
            throw Gate.Translate(failure);
        }
    }

    /// <summary>Admits the caller again if its request was slow to arrive, which is the client's choice.</summary>
    public async Task ReadmitAsync(Operation operation, CancellationToken cancellationToken)
    {
        if (!Rights.IsPublic(operation) && AccessWatch.IsDue(AdmittedAt))
        {
            await RefreshAsync(cancellationToken);
            Rights.Demand(this, operation);
        }
    }

    /// <summary>Returns a watch that fails as soon as the caller may no longer read a result.</summary>
    public AccessWatch Watch(QueryOutput output) => new(
        async token =>
        {
            await RefreshAsync(token);
            await output.DemandReadableAsync(Access, token);
        },
        AdmittedAt);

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
