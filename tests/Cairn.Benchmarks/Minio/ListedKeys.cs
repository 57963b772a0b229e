using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Minio;

/// <summary>Writes the keys of the row "list" into a store, in the fastest way that the store allows.</summary>
internal static class ListedKeys
{
    /// <exception cref="InvalidOperationException">MinIO's keys would not fit on the disk.</exception>
    public static void CheckSpace(string folder, StoreShape shape, int keys)
    {
        // The other stores need less than a quarter of MinIO's space.
        long needed = MinioClones.BytesPerObject * shape.Drives * keys / 4 * 5;
        if (needed > new DriveInfo(folder).AvailableFreeSpace)
        {
            throw new InvalidOperationException($"{keys:N0} keys on {shape.Drives} drives need {needed >> 30} GiB. Pass fewer --keys.");
        }
    }

    public static async Task FillAsync(ComparedStore store, StoreShape shape, int keys)
    {
        await Console.Error.WriteLineAsync($"Writing {keys:N0} keys into {store.Kind}.");
        if (store.Replicating is GarageSetup garage)
        {
            // With syncs, a million PUTs take hours. Syncs do not affect a listing, and no row follows it.
            garage.DisableSyncs();
            await store.ChangeDrivesAsync(_ => Task.CompletedTask);
        }

        int originals = store.Kind switch
        {
            StoreKind.Minio => MinioClones.Originals,

            // Cloning needs a shard of every object on every drive.
            StoreKind.Cairn when shape.Drives == 4 => Math.Min(keys, ObjectClones.Originals),
            _ => keys,
        };
        await LoadGenerator.RunAsync(
            store.FirstNode,
            $"--op put --size 256 -c 64 --prefix {ObjectClones.Prefix} --folders {ObjectClones.Folders} --objects {originals} "
                + "--keep --duration 600m");
        if (originals < keys)
        {
            await store.ChangeDrivesAsync(drive =>
                store.Kind == StoreKind.Cairn ? ObjectClones.FillAsync(drive, keys) : Task.Run(() => MinioClones.Fill(drive, keys)));
        }
    }
}
