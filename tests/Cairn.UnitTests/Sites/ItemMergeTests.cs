using System.Text.Json.Nodes;
using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;
using Cairn.Security.Identities;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>Sites change one user and fetch from each other, as the ledger does it.</summary>
public sealed class ItemMergeTests
{
    private const string Enabled = """{"policies":["a","b"]}""";

    private readonly Replica[] _sites = [new(1), new(2), new(3)];
    private long _now = 100;

    [Theory]
    [InlineData(
        """{"isDisabled":true,"policies":["a","b"]}""", """{"policies":["a","c"]}""", """{"isDisabled":true,"policies":["a","c"]}""")]
    [InlineData("""{"policies":["a"]}""", """{"policies":["a","b","c"]}""", """{"policies":["a","c"]}""")]
    [InlineData(null, """{"policies":["a"]}""", null)]
    [InlineData(
        """{"expires":"2030-01-01T00:00:00Z"}""", """{"expires":"2031-01-01T00:00:00Z"}""", """{"expires":"2030-01-01T00:00:00Z"}""")]
    public void A_later_change_that_has_not_seen_a_revocation_does_not_undo_it(string? first, string second, string? merged)
    {
        Change(0, Enabled);
        Settle();
        Change(0, first);
        Change(1, second);
        Settle();
        Assert.All(_sites, site => Assert.Equal(merged, site.Content));

        // Whoever has seen it may.
        Change(2, Enabled);
        Settle();
        Assert.All(_sites, site => Assert.Equal(Enabled, site.Content));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_removal_of_a_bucket_policy_keeps_a_Deny_that_it_has_not_seen(bool isRemovalLater)
    {
        ItemChange Make(ulong site, bool isLater, string? policy)
        {
            ItemStamp stamp = new(isLater ? 300 : 200, site);
            return new("policy", stamp, policy) { History = ItemHistory.Of(new(100, 1)).Note(policy is null ? null : ["document"], stamp) };
        }

        ItemChange removal = Make(1, isRemovalLater, null);
        ItemChange edit = Make(2, !isRemovalLater, """{"Statement":[{"Effect":"Allow"},{"Effect":"Deny"}]}""");
        ItemChange merged = ItemMerge.Merge(PolicyFields.Instance, isRemovalLater ? edit : removal, isRemovalLater ? removal : edit, 3);
        Assert.Equal("""{"Statement":[{"Effect":"Deny"}]}""", merged.Content);
    }

    [Fact]
    public void A_change_of_an_earlier_release_replaces_the_item_and_later_changes_build_on_it()
    {
        Change(0, """{"isDisabled":true}""");
        Settle();
        _sites[1].Put(new ItemChange("user", new ItemStamp(_now += 10, 2), Enabled));
        Settle();
        Change(0, """{"policies":["a","b","c"]}""");
        Settle();
        Assert.All(_sites, site => Assert.Equal("""{"policies":["a","b","c"]}""", site.Content));
    }

    [Fact]
    public void In_any_history_only_a_change_that_saw_a_revocation_undoes_it_and_all_sites_agree()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            new ItemMergeTests().Run(new Random(seed));
        }
    }

    [Fact]
    public void After_concurrent_changes_a_role_trusts_only_those_whom_every_change_trusted()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            new ItemMergeTests().ChangeRole(new Random(seed));
        }
    }

    private static string Role(IEnumerable<int> trusted, string policy)
    {
        string statements = string.Join(',', trusted.Select(user => $$"""{"Effect":"Allow","Principal":"user{{user}}"}"""));
        JsonObject role = new() { ["trust"] = $$"""{"Statement":[{{statements}}]}""", ["policies"] = new JsonArray(policy) };
        return role.ToJsonString();
    }

    private void ChangeRole(Random random)
    {
        int[] users = [0, 1, 2, 3], initial = [0, 1];
        Array.ForEach(_sites, site => site.Fields = RoleFields.Instance);
        Change(0, Role(initial, "first"));
        Settle();
        HashSet<int> common = [.. users];
        foreach (int site in random.GetItems([0, 1, 2], 3).Distinct())
        {
            int[] trusted = random.Next(3) == 0 ? initial : [.. users.Where(_ => random.Next(4) > 0)];
            Change(site, Role(trusted, trusted.SequenceEqual(initial) ? $"policy{site}" : "first"));
            common.IntersectWith(trusted);
        }

        Settle();
        string merged = Assert.Single(_sites.Select(site => site.Content).Distinct())!;
        Assert.Equal(common.Order(), users.Where(user => merged.Contains($"user{user}", StringComparison.Ordinal)));
    }

    private static string[] MarksIn(string? content) => [.. JsonNode.Parse(content!)!["policies"]!.AsArray().Select(mark => $"{mark}")];

    private static bool IsDisabled(string? content) => content!.Contains("isDisabled", StringComparison.Ordinal);

    /// <summary>Each change also attaches a policy that marks it, so an item shows which changes it has seen.</summary>
    private void Run(Random random)
    {
        Change(0, """{"policies":[]}""");
        Settle();
        (List<string> revocations, Dictionary<string, string[]> grants, int changes) = ([], [], 0);
        for (int step = 0; step < 30; step++)
        {
            int at = random.Next(_sites.Length);
            string? before = _sites[at].Content;
            if (random.Next(2) == 0)
            {
                _sites[at].Fetch(_sites[random.Next(_sites.Length)]);
            }
            else
            {
                (string mark, bool disables) = ($"m{changes++}", random.Next(2) == 0);
                revocations.AddRange(disables && !IsDisabled(before) ? [mark] : []);
                grants[mark] = !disables && IsDisabled(before) ? MarksIn(before) : [];
                string marks = string.Join(',', MarksIn(before).Append(mark).Select(one => $"\"{one}\""));
                Change(at, $"{{{(disables ? "\"isDisabled\":true," : "")}\"policies\":[{marks}]}}");
            }

            string[] seen = MarksIn(_sites[at].Content);
            Assert.True(IsDisabled(_sites[at].Content)
                || seen.Intersect(revocations).All(revocation => seen.Any(mark => grants[mark].Contains(revocation))));
        }

        Settle();
        Assert.Equal(changes, MarksIn(Assert.Single(_sites.Select(site => site.Content).Distinct())).Length);
    }

    private void Change(int site, string? content) => _sites[site].Change(content, _now += 10);

    private void Settle()
    {
        for (int round = 0; _sites.DistinctBy(site => site.Entry?.Stamp).Count() > 1; round++)
        {
            Assert.InRange(round, 0, 5);
            Array.ForEach(_sites, site => Array.ForEach(_sites, site.Fetch));
        }
    }

    private sealed class Replica(ulong id)
    {
        public IItemFields Fields { get; set; } = IdentityFields.Instance;

        public LedgerEntry? Entry { get; private set; }

        public string? Content { get; private set; }

        private ItemChange State => new("user", Entry?.Stamp ?? default, Content) { History = Entry?.History };

        public void Change(string? content, long now)
        {
            ItemStamp stamp = new(Math.Max(now, State.Stamp.Ticks + 1), id);
            Put(new ItemChange("user", stamp, content) { History = ItemMerge.Note(Entry, PrintsOf(content), stamp) });
        }

        public void Fetch(Replica other)
        {
            if (other.State.Stamp.IsAfter(State.Stamp))
            {
                Put(ItemMerge.Merge(Fields, State, other.State, id));
            }
        }

        public void Put(ItemChange change)
        {
            Content = change.Content;
            Entry = new LedgerEntry(change.Stamp, null, null) { History = change.History, Prints = PrintsOf(Content) };
        }

        private Dictionary<string, string>? PrintsOf(string? content) =>
            ItemMerge.ComputePrints(Fields, SharedItem.Of(content));
    }
}
