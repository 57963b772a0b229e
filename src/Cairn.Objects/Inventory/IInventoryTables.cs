using Cairn.Primitives.Inventory;

namespace Cairn.Objects.Inventory;

/// <summary>Does one step of feeding a bucket's tables. The tables exist when it returns.</summary>
/// <returns>The delay before the next step, and the reason why background work on the tables is failing, if it is.</returns>
public delegate Task<(TimeSpan Delay, string? Error)> InventoryStep(InventoryModel model, CancellationToken stopping);

/// <summary>The table service, as far as the store needs it. The layers do not allow a direct reference.</summary>
/// <remarks>Failure: the methods and the steps throw an IOException if the tables cannot be read or written.</remarks>
public interface IInventoryTables
{
    InventoryStep CreateFeed(InventorySource source);

    /// <summary>Returns null if the tables have not been created.</summary>
    Task<InventoryProgress?> ReadProgressAsync(InventoryModel model, CancellationToken cancellationToken);

    /// <summary>Deletes all files of a configuration.</summary>
    Task PurgeAsync(string id, CancellationToken cancellationToken);
}
