namespace Cairn.Http.Tables;

/// <summary>Finds the present name of the table with an ID. Failures are S3Exceptions.</summary>
/// <returns>NAMESPACE/TABLE, as in a policy's resource, or null if no such table has been committed.</returns>
public delegate Task<string?> TableNameLookup(string tableId, CancellationToken cancellationToken);
