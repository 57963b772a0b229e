namespace Cairn.Objects.Sites;

/// <summary>Splits a shared item into fields, so that changes of different fields at different sites all take effect.</summary>
public interface IItemFields
{
    /// <summary>Whether a removal beats a concurrent edit. Otherwise it counts as the removal of each field.</summary>
    bool RemovalWins { get; }

    /// <summary>The values by the names of their fields. No name is empty.</summary>
    Dictionary<string, string> Split(string content);

    /// <returns>Null if these fields make no item.</returns>
    string? Join(IReadOnlyDictionary<string, string> fields);

    /// <summary>Merges two different values that sites gave a field concurrently. The result permits no more than either.</summary>
    /// <param name="field">The name of the field.</param>
    /// <param name="earlier">The value in the item that was changed earlier; null if it lacks the field.</param>
    /// <param name="later">The same for the other item.</param>
    string? Restrict(string field, string? earlier, string? later);
}
