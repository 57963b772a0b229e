using Cairn.Primitives.Inventory;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Inventory;

/// <summary>The state of a bucket's inventory and journal. One conditional put of it commits rows together with their position.</summary>
public sealed record InventoryRoot
{
    internal const int CurrentFormat = 1;

    public int Format { get; init; } = CurrentFormat;

    /// <summary>Counts the commits. It is 0 for a root that has not been stored.</summary>
    public long Version { get; init; }

    /// <summary>Counts the sweeps. Files that were begun before a sweep must not be committed after it.</summary>
    public long Epoch { get; init; }

    /// <summary>The rows reflect the change log up to this position.</summary>
    public long Position { get; init; }

    /// <summary>The writer confirms no position beyond this one. Earlier releases do, and drop this field.</summary>
    public bool IsPositionConfirmed { get; init; }

    /// <summary>The value in the model for which the rows were written, as is InventoryId.</summary>
    public DateTimeOffset Since { get; init; }

    public string? InventoryId { get; init; }

    /// <summary>Where the backfill continues; null if none is under way.</summary>
    public string? Backfill { get; init; }

    /// <summary>Some row has been about a delete marker, or about a version other than the null version.</summary>
    public bool HasVersions { get; init; }

    /// <summary>Some row has been about an object of another account.</summary>
    public bool HasForeignObjects { get; init; }

    /// <summary>Journal records with an earlier timestamp may have been deleted. They stay hidden if the expiry is extended.</summary>
    public long Expired { get; init; }

    /// <summary>The runs of the inventory, oldest first.</summary>
    public IReadOnlyList<RowRun> Inventory { get; init; } = [];

    public IReadOnlyList<RowRun> Journal { get; init; } = [];

    internal string? ETag { get; init; }

    internal IEnumerable<string> Keys => Inventory.Concat(Journal).SelectMany(run => run.Files).Select(file => file.Key);

    public bool HasCompleteInventory(InventoryModel model) =>
        InventoryId is not null && InventoryId == model.InventoryId && Since == model.Since && Backfill is null;

    public bool IsSameAs(InventoryRoot? other) => other is not null && other.ETag == ETag;

    internal IReadOnlyList<RowRun> RunsOf(bool isJournal) => isJournal ? Journal : Inventory;

    /// <summary>The earliest timestamp that the journal shows.</summary>
    internal long ComputeCutoff(int? expiryDays, DateTimeOffset now) =>
        expiryDays is { } days && days < TimeText.ToDay(now) ? Math.Max(Expired, TimeText.ToMicroseconds(now.AddDays(-days))) : Expired;
}
