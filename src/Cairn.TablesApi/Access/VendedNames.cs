using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.TablesApi.Stores;

namespace Cairn.TablesApi.Access;

/// <summary>Lets the S3 API of a node find the present name of the table that vended credentials are for.</summary>
public static class VendedNames
{
    public static TableNameLookup Open(ObjectStore store, string bucket, StoreEnvironment environment)
    {
        PresentNames names = new(NodeTables.OpenForReading(store, bucket, environment));
        return async (id, cancellationToken) =>
        {
            try
            {
                TableName? name = await names.FindAsync(id, cancellationToken);
                return name is null ? null : $"{name.Namespace}/{name.Table}";
            }
            catch (TableException failure)
            {
                throw new S3Exception(S3Error.ServiceUnavailable.Because(
                    $"The table that these credentials were issued for cannot be read. {failure.Message}"));
            }
        };
    }
}
