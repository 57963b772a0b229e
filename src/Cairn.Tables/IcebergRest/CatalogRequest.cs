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

    /// <summary>Takes locations and whether they may be written, and returns S3 credentials as client settings. It may be null.</summary>
    public Func<IReadOnlyList<string>, TableName, TableAction[], Task<IReadOnlyDictionary<string, string>>>? VendAsync { get; init; }
}
