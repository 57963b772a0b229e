namespace Cairn.Tables.Storage;

/// <summary>Finds out whether a foreign store honours conditions. One that ignores them would lose rows.</summary>
internal static class StoreCheck
{
    public static async Task RunAsync(TableEnvironment parts, CancellationToken cancellationToken)
    {
        ITableStore store = parts.Store;
        string key = $"{StoreKeys.Results}check-{parts.NewId()}";
        Task<string?> PutAsync(byte content, PutCondition condition) =>
            store.PutAsync(key, new[] { content }, condition, cancellationToken);

        string? first = await PutAsync(1, PutCondition.Absent);
        string? fault = first is null ? "rejects If-None-Match for a new object"
            : await PutAsync(2, PutCondition.Absent) is not null ? "ignores If-None-Match"
            : await PutAsync(3, PutCondition.Unchanged(first)) is null ? "rejects If-Match with the correct ETag"
            : await PutAsync(4, PutCondition.Unchanged(first)) is not null ? "ignores If-Match"
            : (await store.ListAsync(key, "", cancellationToken)).Objects.Count == 0 ? "does not list an object right after a PUT"
            : null;
        await store.DeleteAsync(key, cancellationToken);
        if (fault is not null)
        {
            throw TableException.Invalid($"The store {fault}, so tables would lose rows. Use a store that supports conditional writes.");
        }
    }
}
