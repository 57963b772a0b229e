using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Revocation;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>Revoking a leaked key finds its descendants in chains of any length.</summary>
public sealed class LeakAncestryTests
{
    /// <summary>Compares random histories with a model that keeps every ancestor.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    [InlineData(100)]
    public void No_descendant_is_cleared_and_no_other_key_is_certain(int releasedPercent)
    {
        for (int seed = 0; seed < 8; seed++)
        {
            Random random = new(seed);
            IdentityState state = new();
            Dictionary<string, string[]> model = [];
            List<string> live = [];
            const int Steps = 200;
            for (int step = 0; step < Steps; step++)
            {
                string? parent = live.Count == 0 || random.Next(80) == 0 ? null : Pick();
                string name = live.Count > 0 && random.Next(20) == 0 ? live[random.Next(live.Count)] : $"k{step}";
                string[] own = parent is null ? ["/root", "/root-key"] : ["alice", SourceNames.OfKey(parent)];
                IReadOnlyList<string> inherited = parent is null ? [] : state.AccessKeys[parent].CreatedBy!;
                string[] list = random.Next(100) < releasedPercent
                    ? [.. inherited.Take(32).Union(own)]
                    : new CreatorList(inherited).Extend(own);

                // A conflict between sites sorts the list.
                list = random.Next(20) == 0 ? [.. list.Order(StringComparer.Ordinal)] : list;
                long generation = live.Remove(name) ? 1 : 0;
                state.AccessKeys[name] = new() { Owner = "alice", CreatedBy = list, Generation = generation };
                model[name] = [.. parent is null ? [] : model[parent], .. own];
                live.Add(name);
                if (parent is not null && parent != name && random.Next(4) > 0)
                {
                    live.Remove(parent);
                    state.AccessKeys.Remove(parent);
                }
            }

            foreach (string source in model.Keys.Select(SourceNames.OfKey))
            {
                KeyAncestry ancestry = new(state, source);
                foreach (string key in live)
                {
                    (Descent found, bool stems) = (ancestry.Trace(key), model[key].Contains(source));
                    Assert.True(found != (stems ? Descent.None : Descent.Certain), $"{seed}: {key} of {source}");
                    Assert.True(stems || releasedPercent > 0 || found == Descent.None, $"{seed}: {key} of {source}");
                }
            }

            string Pick() => live[random.Next(30) == 0 ? random.Next(live.Count) : live.Count - 1];
        }
    }

    [Fact]
    public void A_leak_is_followed_through_many_removed_keys_and_spares_another_chain() => Run(async node =>
    {
        string leaked = await RotateAsync(node, "alice", "a", 40), other = await RotateAsync(node, "bob", "b", 40);
        string last = await RotateAsync(node, leaked, "c", 40);
        Credential[] derived = await node.DeriveAsync(last);

        await node.ChangeAsync(Of(leaked).End);

        await node.ExpectAsync(works: false, [new(last, ChainNode.Secret), .. derived]);
        Assert.NotNull(await node.FindAsync(other));
    });

    [Fact]
    public void A_truncated_list_disables_and_reports_its_key_unless_the_source_cannot_be_in_it() => Run(async node =>
    {
        string leaked = await RotateAsync(node, "alice", "a", 1), old = await RotateAsync(node, leaked, "b", 2);
        string[] truncated = [.. Enumerable.Range(0, 33).Select(index => $"/key/old{index}")];
        await node.ChangeAsync(edit => KeyChanges.Update(edit, old, null, key => key with { CreatedBy = truncated }));
        string last = await RotateAsync(node, old, "c", 2);

        await node.ChangeAsync(Of("bob").End);
        IdentityProblem? typo = await node.Identities.ChangeAsync(Of("typo").End, node.Identities.Root!, default);
        Assert.EndsWith($"incomplete: {last}.", typo?.Message, StringComparison.Ordinal);
        IdentityDirectory before = await node.ReadAsync();
        Assert.NotNull(await node.FindAsync(last));

        await node.ChangeAsync(Of(leaked).End);

        Assert.Null(await node.FindAsync(last));
        string[] suspects = Of(leaked).ListSuspects(before.State);
        IdentityChange change = new(before, await node.ReadAsync(), node.Identities.Now) { Suspects = suspects };
        AccessFinding finding = new CredentialComparison(change, _ => null).List().Single(one => one.Name == last);
        Assert.Contains("may stem from the leak", finding.Text, StringComparison.Ordinal);
    });

    private static Leak Of(string key) => new(SourceNames.OfKey(key), Since: null, "root") { MayNameKeys = true };

    /// <summary>Each key creates its successor and is then removed. Returns the last key.</summary>
    private static async Task<string> RotateAsync(ChainNode node, string key, string prefix, int count)
    {
        for (int index = 0; index < count; index++)
        {
            Signer author = (await node.FindAsync(key))!;
            string next = $"{prefix}-{index}";
            AccessKeyRecord record = new() { Owner = author.Identity.Name };
            Assert.Null(await node.Identities.ChangeAsync(
                edit => KeyChanges.Add(edit, next, ChainNode.Secret, record), author, default));
            await node.ChangeAsync(edit => key is "alice" or "bob" ? null : KeyChanges.Remove(edit, key));
            key = next;
        }

        return key;
    }

    private static void Run(Func<ChainNode, Task> test) => StoreFixture.RunSeed(
        async store =>
        {
            ChainNode node = new(store);
            await node.StartAsync();
            await node.ChangeAsync(edit => ChainNode.AddUser(edit, "alice") ?? ChainNode.AddUser(edit, "bob"));
            await test(node);
        },
        seed: 1);
}
