using Cairn.Tables.Catalog;

namespace Cairn.Tables.IcebergRest;

/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The decoded segments behind v1/.</param>
/// <param name="Query">The parameters.</param>
/// <param name="Body">JSON, or nothing.</param>
/// <param name="StoreEndpoint">Where engines reach the S3 API, if that is known.</param>
public sealed record CatalogRequest(
    string Method, string[] Path, IReadOnlyDictionary<string, string> Query, ReadOnlyMemory<byte> Body, string? StoreEndpoint)
{
    public required TableAccess Access { get; init; }

    /// <summary>Null if the caller gets no credentials.</summary>
    public Vendor? VendAsync { get; init; }

    /// <summary>Returns client settings with S3 credentials that allow the actions on a table's locations.</summary>
    public delegate Task<IReadOnlyDictionary<string, string>> Vendor(
        IReadOnlyList<string> locations, TableName name, string tableId, TableAction[] actions);
}
