using Cairn.Objects.Inventory;
using Cairn.Primitives.Inventory;
using Cairn.Tables;
using Cairn.Tables.Inventory;
using Cairn.Tables.Service;

namespace Cairn.TablesApi.Inventory;

/// <summary>Connects the store's followers to the table service of the same node.</summary>
internal sealed class InventoryTables(TableService service) : IInventoryTables
{
    public InventoryStep CreateFeed(InventorySource source)
    {
        InventoryWriter writer = service.CreateInventoryWriter(source.Id);
        InventoryFeed feed = new(source, service.Inventories, writer);
        return async (model, stopping) => (await TranslateAsync(feed.TakeStepAsync(model, stopping)), writer.Error);
    }

    public async Task<InventoryProgress?> ReadProgressAsync(InventoryModel model, CancellationToken cancellationToken)
    {
        InventoryRoot root = await TranslateAsync(service.Inventories.ReadRootAsync(model.Id, cancellationToken));
        return root.Since == model.Since ? new InventoryProgress(root.Position, root.HasCompleteInventory(model)) : null;
    }

    public Task PurgeAsync(string id, CancellationToken cancellationToken) => service.Inventories.PurgeAsync(id, cancellationToken);

    private static async Task<T> TranslateAsync<T>(Task<T> work)
    {
        try
        {
            return await work;
        }
        catch (TableException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }
}
