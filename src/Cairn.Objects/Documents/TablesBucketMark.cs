namespace Cairn.Objects.Documents;

/// <summary>The document whose presence closes the tables bucket to policies that do not name that bucket.</summary>
/// <remarks>It is not a bucket setting, because it must apply before the bucket exists, and after someone has deleted it.</remarks>
public static class TablesBucketMark
{
    private const string Name = "tables/closed";

    /// <summary>Usually a lookup in memory.</summary>
    public static async ValueTask<ObjectResult<bool>> IsClosedAsync(DocumentCatalog documents, CancellationToken cancellationToken)
    {
        DocumentResult found = await documents.FindAsync(Name, cancellationToken);
        if (found.Error is ObjectError.None or ObjectError.NoSuchDocument)
        {
            return found.IsOk;
        }

        return found.Error;
    }

    /// <returns>Null on success; otherwise a sentence with the obstacle and the remedy.</returns>
    public static async Task<string?> CloseAsync(DocumentCatalog documents, CancellationToken cancellationToken)
    {
        DocumentResult written = await documents.UpdateAsync(Name, present => present is null ? [.. "{}"u8] : null, cancellationToken);
        return written.Error switch
        {
            ObjectError.None => null,
            ObjectError.StorageFull => StoreFailures.Describe(written.Error),
            _ => $"Closing the tables bucket failed with {written.Error}. Start all nodes.",
        };
    }
}
