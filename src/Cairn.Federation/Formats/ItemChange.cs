namespace Cairn.Federation.Formats;

/// <summary>The last change of an item, as sites tell it to each other.</summary>
/// <param name="Name">Of the item.</param>
/// <param name="Stamp">Of the change.</param>
/// <param name="Content">Null: the item was removed, or contents were not asked for.</param>
internal sealed record ItemChange(string Name, ItemStamp Stamp, string? Content)
{
    /// <summary>Null if the change replaces the item as a whole.</summary>
    public ItemHistory? History { get; init; }

    /// <summary>Only for a bucket that exists, and only from release 0.5.0 on.</summary>
    public BucketLife? Life { get; init; }

    /// <inheritdoc cref="LedgerEntry.Instance"/>
    [System.Text.Json.Serialization.JsonIgnore]
    public ulong? Instance { get; init; }

    /// <summary>Without the content, which may hold a secret.</summary>
    public override string ToString() => Name;
}
