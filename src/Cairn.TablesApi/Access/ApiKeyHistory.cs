using Cairn.Tables;
using Cairn.Tables.Storage;

namespace Cairn.TablesApi.Access;

/// <summary>Records the API keys of separate nodes, so that configuring a removed key again revives no token.</summary>
/// <remarks>
/// Purpose: the store's identities do this for its own nodes, but they do not know the keys of a separate node.
/// Keys change only with a restart, so a node reads the record once. See: docs/formats/tables.md.
/// </remarks>
internal sealed class ApiKeyHistory(ITableStore store, TimeProvider time)
{
    private const string Folder = "_cairn/auth/keys/";
    private const int NameBytes = 8;

    /// <summary>For each key, the Unix second from which its tokens are valid, or null while it is removed.</summary>
    private volatile Dictionary<string, long?>? _validFrom;

    /// <param name="subject">The key.</param>
    /// <param name="issued">The date of a token.</param>
    /// <param name="start">What FindFutureStart returned when the token was issued.</param>
    public bool WasRemovedAfter(string subject, DateTimeOffset issued, long? start) => _validFrom is { } validFrom
        ? issued.ToUnixTimeSeconds() < validFrom[subject] && start != validFrom[subject]
        : throw new TableException(TableError.Unavailable, "The node has not reached its store yet. Try again.");

    /// <summary>Returns the second from which a key's tokens are valid if a wrong clock has put it into the future, or null.</summary>
    /// <remarks>New tokens carry this value. Lowering it would revive old tokens if the present clock is the wrong one.</remarks>
    public long? FindFutureStart(string subject) => _validFrom?[subject] is { } start && start >= GetNextSecond() ? start : null;

    /// <summary>Marks all other keys as removed. Call this before the node serves requests.</summary>
    public async Task RecordAsync(ApiKeyring keys, CancellationToken cancellationToken)
    {
        // Nodes with different secrets share no tokens, so each secret has its own record.
        string name = Folder + Convert.ToHexStringLower(keys.Secret.Derive("key history"), 0, NameBytes);
        Dictionary<string, long?>? recorded = null;
        while (recorded is null)
        {
            recorded = await TryRecordAsync(name, keys.All.Select(each => each.Caller.Name), cancellationToken);
        }

        // Tokens have whole seconds, so a key that has just returned is valid from the next one.
        while (recorded.ContainsValue(GetNextSecond()))
        {
            await Task.Delay(TimeSpan.FromSeconds(0.1), time, cancellationToken);
        }

        _validFrom = recorded;
    }

    private long GetNextSecond() => time.GetUtcNow().ToUnixTimeSeconds() + 1;

    /// <returns>Null if another node has changed the record in the meantime.</returns>
    private async Task<Dictionary<string, long?>?> TryRecordAsync(
        string name, IEnumerable<string> subjects, CancellationToken cancellationToken)
    {
        StoredObject? stored = await store.ReadAsync(name, cancellationToken);
        Dictionary<string, long?> before =
            stored is null ? [] : JsonText.Decode<Dictionary<string, long?>>(stored.Content, $"The object {name}");
        Dictionary<string, long?> after = before.Keys.ToDictionary(subject => subject, _ => (long?)null);
        foreach (string subject in subjects)
        {
            after[subject] = before.GetValueOrDefault(subject, 0) ?? GetNextSecond();
        }

        PutCondition unchanged = PutCondition.Unchanged(stored?.ETag);
        bool isStored = !after.Except(before).Any()
            || await store.PutAsync(name, JsonText.Encode(after), unchanged, cancellationToken) is not null;
        return isStored ? after : null;
    }
}
