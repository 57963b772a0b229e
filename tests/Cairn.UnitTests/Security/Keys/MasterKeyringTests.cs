using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Store;
using Cairn.Security.Keys;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

/// <summary>Method: two nodes over the same drives, in the simulator; the keys of each are those of a file.</summary>
public sealed class MasterKeyringTests
{
    private const string Place = "bucket/key";
    private const string Main = "main:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private const string OtherMain = "main://////////////////////////////////////////8=";
    private const string Next = "next:ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=";

    /// <summary>Made by another program from docs/formats/master-keys.md.</summary>
    private const string FirstBox =
        "c8c9cacbcccdcecfd0d1d2d370c74f6bfdf26e850efae698fc94d4057e428fe1a8595f3555f9bd38ea53e92bb7aec6746c096faf75306e27154072ce";

    private static readonly byte[] DataKey = [.. Enumerable.Range(100, 32).Select(number => (byte)number)];

    [Fact]
    public void A_data_key_is_for_one_place_and_one_master_key() => StoreFixture.RunSeed(
        async store =>
        {
            MasterKeyring keys = Open(store, store.Store, Main);
            WrappedKey wrapped = await WrapAsync(keys, "main");
            Assert.Equal(DataKey, Open(store, store.OtherStore, Next, Main).Unwrap(wrapped, Place));
            Assert.Null(keys.Unwrap(wrapped, "bucket/other"));
            Assert.Null(keys.Unwrap(wrapped with { Box = wrapped.Box[1..] }, Place));
            Assert.Null(Open(store, store.Store, OtherMain).Unwrap(wrapped, Place));
            Assert.Null(Open(store, store.Store, Next).Unwrap(wrapped, Place));
            Assert.NotEqual(wrapped.Box.ToArray(), (await WrapAsync(keys, "main")).Box.ToArray());
        },
        seed: 1);

    // Frozen: objects of every release must stay readable.
    [Fact]
    public void A_stored_data_key_of_the_first_release_is_read()
    {
        byte[] box = Convert.FromHexString(FirstBox);
        Assert.Equal(DataKey, MasterKeyText.Parse(Main)[0].Unwrap(box, Place));
    }

    [Fact]
    public void A_key_is_remembered_before_its_first_use_and_then_missed() => StoreFixture.RunSeed(
        async store =>
        {
            MasterKeyring keys = Open(store, store.Store, Next, Main);
            Assert.Null(keys.Wrap("main", Place, DataKey));
            Assert.Equal(ObjectError.None, await keys.PrepareAsync("main", default));
            Assert.NotNull(keys.Wrap("main", Place, DataKey));
            Assert.Null(keys.Wrap("next", Place, DataKey));

            UsedMasterKeys used = await ReadUsedAsync(store);
            Assert.Equal(["main"], used.Keys.Select(key => key.Name));
            Assert.Empty(keys.FindMissing(used));
            Assert.Equal("main", Assert.Single(Open(store, store.Store, Next).FindMissing(used)).Name);
        },
        seed: 1);

    [Fact]
    public void Another_key_under_a_used_name_is_never_used_until_the_first_one_is_back() => StoreFixture.RunSeed(
        async store =>
        {
            MasterKeyring keys = Open(store, store.Store, Main);
            WrappedKey wrapped = await WrapAsync(keys, "main");
            keys.Take(MasterKeyText.Parse(OtherMain), "file");
            Assert.Equal(ObjectError.None, await keys.PrepareAsync("main", default));
            Assert.Null(keys.Wrap("main", Place, DataKey));
            Assert.Single(keys.FindMissing(await ReadUsedAsync(store)));

            keys.Take(MasterKeyText.Parse(Main), "file");
            Assert.Equal(DataKey, keys.Unwrap(wrapped, Place));
            await WrapAsync(keys, "main");
        },
        seed: 1);

    [Fact]
    public void A_key_is_found_behind_a_namesake_and_under_another_name() => StoreFixture.RunSeed(
        async store =>
        {
            WrappedKey wrapped = await WrapAsync(Open(store, store.Store, Main), "main");
            MasterKeyring merged = Open(store, store.Store, OtherMain, Main);
            Assert.Equal(DataKey, merged.Unwrap(wrapped, Place));
            Assert.False(merged.MatchesName(wrapped, Place));
            Assert.True(merged.MatchesName(await WrapAsync(merged, "main"), Place));

            MasterKeyring renamed = Open(store, store.Store, OtherMain, "north" + Main["main".Length..]);
            Assert.Equal(DataKey, renamed.Unwrap(wrapped, Place));
            UsedMasterKeys used = await ReadUsedAsync(store);
            Assert.Equal(2, used.Keys.Count);
            Assert.Empty(renamed.FindMissing(used));
        },
        seed: 1);

    [Fact]
    public void Two_nodes_that_begin_with_two_keys_of_one_name_agree_on_one() => StoreFixture.Run(async store =>
    {
        MasterKeyring[] nodes = [Open(store, store.Store, Main), Open(store, store.OtherStore, OtherMain)];
        await Task.WhenAll(nodes.Select(async node => await node.PrepareAsync("main", default)));
        Assert.Single(nodes, node => node.Wrap("main", Place, DataKey) is not null);
    });

    [Fact]
    public void Without_drives_nothing_is_encrypted_that_the_store_does_not_remember() => StoreFixture.RunSeed(
        async store =>
        {
            MasterKeyring keys = Open(store, store.Store, Main);
            Array.ForEach(store.Drives, drive => drive.IsOffline = true);
            Assert.NotEqual(ObjectError.None, await keys.PrepareAsync("main", default));
            Assert.Null(keys.Wrap("main", Place, DataKey));
            Array.ForEach(store.Drives, drive => drive.IsOffline = false);
            await WrapAsync(keys, "main");
        },
        seed: 1);

    private static MasterKeyring Open(StoreFixture store, ObjectStore node, params string[] lines)
    {
        MasterKeyring keys = new(store.Environment);
        keys.Follow(node.Documents);
        keys.Take(MasterKeyText.Parse(string.Join('\n', lines)), "file");
        return keys;
    }

    private static async Task<WrappedKey> WrapAsync(MasterKeyring keys, string name)
    {
        Assert.Equal(ObjectError.None, await keys.PrepareAsync(name, default));
        return Assert.IsType<WrappedKey>(keys.Wrap(name, Place, DataKey));
    }

    private static async Task<UsedMasterKeys> ReadUsedAsync(StoreFixture store) =>
        (await store.Store.Documents.ReadAsync(UsedMasterKeys.DocumentName, default)).Document!.Decode(UsedMasterKeys.Decode);
}
