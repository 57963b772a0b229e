using Cairn.Objects.Documents;
using Cairn.Primitives.Clocks;
using Cairn.Security.Eras;
using Cairn.Security.Identities;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>Method: issues credentials under a clock that is ahead, corrects it, and lets their date come.</summary>
public sealed class CredentialErasTests
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    [Theory]
    [InlineData("alice", false)]
    [InlineData("alice", true)]
    [InlineData("provider", true)]
    [InlineData("api key", false)]
    public void Credentials_from_a_clock_that_was_ahead_never_revive(string source, bool restarts) => Run(async node =>
    {
        Credential before = await node.IssueAsync("alice");
        node.Store.SkipTime(Year);
        Credential[] ahead = [.. (await node.DeriveAsync(source)).Where(keys => keys.SessionToken is not null)];
        await node.ExpectAsync(works: true, ahead);

        node.Store.SkipTime(-Year);
        if (restarts)
        {
            await node.StartAsync();
        }

        await node.Identities.Eras.StepAsync(default);
        await node.ExpectAsync(works: true, before);
        node.Store.SkipTime(Year);
        await node.ExpectAsync(works: false, ahead);

        await node.StartAsync();
        await node.ExpectAsync(works: false, ahead);
        await node.ExpectAsync(works: true, await node.IssueAsync("alice"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Derived_keys_from_a_clock_that_was_ahead_are_removed(bool restarts) => Run(async node =>
    {
        Credential before = await node.AddKeyAsync(new Credential("alice", ChainNode.Secret), isLink: true);
        FutureKeys job = NewJob();
        await job.RemoveAsync(default);
        node.Store.SkipTime(Year);
        await node.ChangeAsync(edit => ChainNode.AddUser(edit, "bob"));
        Credential[] ahead = [.. (await node.DeriveAsync("alice")).Where(keys => keys.SessionToken is null)];
        await job.RemoveAsync(default);
        await node.ExpectAsync(works: true, ahead);

        node.Store.SkipTime(-Year);
        await (restarts ? NewJob() : job).RemoveAsync(default);
        await node.ExpectAsync(works: false, ahead);
        await node.ExpectAsync(works: true, before, new Credential("bob", ChainNode.Secret));

        FutureKeys NewJob() => new(node.Store.Store.Documents, node.Identities, node.Store.Environment.Time);
    });

    [Fact]
    public void A_clock_that_is_behind_the_floor_removes_no_link_until_it_is_confirmed() => Run(async node =>
    {
        node.Store.SkipTime(Year);
        RecordedTime record = new(node.Identities.Now);
        Credential link = await node.AddKeyAsync(new Credential("alice", ChainNode.Secret), isLink: true);
        node.Store.SkipTime(-Year);
        NodeClock clock = new(node.Store.Environment.Time, hasOthers: false, NullLogger.Instance);
        clock.CompareWithRecord(record);
        FutureKeys job = new(node.Store.Store.Documents, node.Identities, clock);

        await job.RemoveAsync(default);
        await node.ExpectAsync(works: true, link);
        Assert.NotNull(clock.OverrulingFloor);

        clock.CompareWithRecord(new RecordedTime(node.Identities.Now) { Confirmed = node.Identities.Now });
        await job.RemoveAsync(default);
        await node.ExpectAsync(works: false, link);
    });

    [Fact]
    public void A_node_that_cannot_read_the_record_asks_the_client_to_try_again() => Run(async node =>
    {
        Credential keys = await node.IssueAsync("alice");
        DocumentCatalog documents = node.Store.Store.Documents;
        Document intact = (await documents.ReadAsync(CredentialEras.Name, default)).Document!;
        await documents.UpdateAsync(CredentialEras.Name, _ => [0], default);
        await node.StartAsync();
        Assert.Equal(
            KeyLookup.Unavailable, node.Identities.FindSession(await node.ReadAsync(), keys.AccessKey, keys.SessionToken!, out _));

        await documents.UpdateAsync(CredentialEras.Name, _ => intact.Content.ToArray(), default);
        await node.Identities.Eras.StepAsync(default);
        await node.ExpectAsync(works: true, keys);
    });

    [Fact]
    public void A_date_that_could_not_be_recorded_is_recorded_later() => Run(async node =>
    {
        node.Store.SkipTime(Year);
        IssueStamp issued = node.Identities.Eras.Stamp();
        node.Store.SkipTime(-Year);
        await node.Identities.Eras.StepAsync(default);
        Assert.True(node.Identities.Eras.HasEnded(issued));
    });

    [Fact]
    public void Many_corrections_revive_nothing()
    {
        EraRecord record = EraRecord.Empty;
        List<IssueStamp> ended = [];
        for (int day = 0; day < 400; day += 10)
        {
            DateTimeOffset now = SimTime.Epoch.AddDays(day);
            ended.Add(new IssueStamp(record.GetEra(), now.AddDays(2)));
            record = record.Cover(now.AddDays(2)).Correct(now);
            Assert.All(ended, issued => Assert.True(record.Ends(issued)));
            Assert.False(record.Ends(new IssueStamp(record.GetEra(), now.AddDays(2))));
        }

        Assert.True(record.Corrections.Length < ended.Count);
    }

    private static void Run(Func<ChainNode, Task> test) => StoreFixture.RunSeed(
        async store =>
        {
            ChainNode node = new(store);
            await node.StartAsync();
            await node.ChangeAsync(edit => ChainNode.AddUser(edit, "alice"));
            await test(node);
        },
        seed: 1);
}
