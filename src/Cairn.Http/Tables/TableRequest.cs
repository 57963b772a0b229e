namespace Cairn.Http.Tables;

/// <summary>A request for tables from a user of the store who has some permission on tables.</summary>
/// <param name="Path">Behind the prefix, still encoded.</param>
/// <param name="IsCatalog">It is for the Iceberg catalog.</param>
/// <param name="User">The authenticated user.</param>
/// <param name="Record">Takes the request's document for the audit log.</param>
/// <param name="StoreAddress">Where the user reaches this store by S3; null if the request does not tell.</param>
public sealed record TableRequest(string Path, bool IsCatalog, TableUser User, Action<ReadOnlyMemory<byte>> Record, Uri? StoreAddress);
