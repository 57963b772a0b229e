using System.Globalization;
using Cairn.Cluster.Transport;
using Cairn.Federation;
using Cairn.Federation.Formats;
using Cairn.Federation.Transfers;
using Cairn.Federation.Wire;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>The laws of merging, and what sites read of each other.</summary>
public sealed class SlotStateTests
{
    private static readonly SlotName Name = new("bucket", "key", VersionId.Null);

    [Fact]
    public void States_merge_to_the_same_in_any_order_and_any_number_of_times()
    {
        Random random = new(1);
        for (int round = 0; round < 300; round++)
        {
            List<SlotState> told = Draw(random);
            (SlotState a, SlotState b, SlotState c) = (Pick(), Pick(), Pick());
            Assert.Equal(Describe(a.Merge(b)), Describe(b.Merge(a)));
            Assert.Equal(Describe(a.Merge(b).Merge(c)), Describe(a.Merge(b.Merge(c))));
            Assert.True(a.Merge(b).Includes(b));
            Assert.Equal(Describe(a), Describe(SlotCodec.Decode(SlotCodec.Encode(a))));

            SlotState Pick() => told[random.Next(told.Count)];
        }
    }

    [Fact]
    public void No_merge_shortens_a_retention_in_compliance_mode_and_all_sites_agree()
    {
        Random random = new(3);
        for (int round = 0; round < 500; round++)
        {
            SharedWrite[] sites = [.. Enumerable.Repeat(Write(new SlotState(Name), site: 1, clock: 1).Writes[0], 3)];
            for (int day = 1; day <= 30; day++)
            {
                (int at, DateTimeOffset now) = (random.Next(sites.Length), DateTimeOffset.UnixEpoch.AddDays(day));
                SharedWrite before = sites[at];
                Retention? held = before.Record.Fields.Retention;
                RetentionMode mode = random.Next(3) == 0 ? RetentionMode.Compliance : RetentionMode.Governance;
                Retention wanted = new(mode, now.AddDays(random.Next(1, 9)));
                if (random.Next(2) == 0)
                {
                    sites[at] = before.With(sites[random.Next(sites.Length)]);
                    Assert.True(held?.AllowsChange(sites[at].Record.Fields.Retention, now, bypassesGovernance: true) != false);
                }
                else if (held?.AllowsChange(wanted, now, bypassesGovernance: true) != false)
                {
                    sites[at] = before with
                    {
                        Record = before.Record with { Fields = before.Record.Fields.WithRetention(wanted) },
                        Amended = before.Amended with { Retention = Ballot.At(now) },
                    };
                    Assert.Equal(wanted, before.With(sites[at]).Record.Fields.Retention);
                }
            }

            Assert.Equal(
                sites[0].With(sites[1]).With(sites[2]).Record.Fields.Retention,
                sites[2].With(sites[1].With(sites[0])).Record.Fields.Retention);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lifting_a_lock_replaces_the_lock_that_it_saw_and_no_later_one(bool isHold)
    {
        SharedWrite Amend(SharedWrite write, int day, int? until)
        {
            DateTimeOffset start = DateTimeOffset.UnixEpoch;
            RecordFields fields = isHold
                ? write.Record.Fields.WithLegalHold(until is not null)
                : write.Record.Fields.WithRetention(until is { } end ? new(RetentionMode.Governance, start.AddDays(end)) : null);
            VersionRecord record = write.Record with { Fields = fields };
            return write with { Record = record, Amended = write.Amended.Note(write.Record, record, Ballot.At(start.AddDays(day))) };
        }

        static bool IsLocked(SharedWrite write) => !write.Record.Fields.AllowRemoval(DateTimeOffset.UnixEpoch, bypassesGovernance: false);
        SharedWrite locked = Amend(Write(new SlotState(Name), site: 1, clock: 1).Writes[0], day: 1, until: 50);
        SharedWrite lockedAgain = Amend(Amend(locked, day: 2, until: null), day: 3, until: 90);
        SharedWrite lifted = Amend(locked, day: 4, until: null);

        Assert.False(IsLocked(locked.With(lifted)));
        Assert.True(IsLocked(lockedAgain.With(lifted)) && IsLocked(lifted.With(lockedAgain)));
    }

    [Theory]
    [InlineData("30", "20", 30)]
    [InlineData("30", "11 12 13", 30)]
    [InlineData("30", "5", 30)]
    [InlineData("30", "5 20", 30)]
    [InlineData("5", "3", 5)]
    [InlineData("30 5", "", 5)]
    public void The_longer_of_two_concurrent_retentions_in_governance_mode_wins(string first, string later, int expectedDays)
    {
        DateTimeOffset start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        int changes = 0;
        SharedWrite Retain(SharedWrite write, string days)
        {
            Retention retention = new(RetentionMode.Governance, start.AddDays(int.Parse(days, CultureInfo.InvariantCulture)));
            VersionRecord record = write.Record with { Fields = write.Record.Fields.WithRetention(retention) };
            Ballot now = Ballot.At(start.AddSeconds(++changes));
            return write with { Record = record, Amended = write.Amended.Note(write.Record, record, now) };
        }

        SharedWrite shared = Retain(Write(new SlotState(Name), site: 1, clock: 1).Writes[0], "10");
        SharedWrite here = first.Split(' ').Aggregate(shared, Retain);
        SharedWrite there = later.Split(' ', StringSplitOptions.RemoveEmptyEntries).Aggregate(shared, Retain);

        Assert.Equal(start.AddDays(expectedDays), here.With(there).Record.Fields.Retention?.Until);
        Assert.Equal(start.AddDays(expectedDays), there.With(here).Record.Fields.Retention?.Until);
    }

    [Fact]
    public void Purge_wins_exactly_if_it_has_seen_the_last_change_of_the_locks()
    {
        SharedWrite plain = Write(new SlotState(Name), site: 1, clock: 1).Writes[0];
        VersionRecord record = plain.Record with { Fields = plain.Record.Fields.WithLegalHold(true) };
        SharedWrite held = plain with { Record = record, Amended = plain.Amended.Note(plain.Record, record, new Ballot(5, 1)) };
        SlotState version = new(Name with { Slot = new VersionId(plain.Id.Birth) }) { Writes = [held] };

        Assert.Equal([true, false, false], new LockRanks?[] { plain.LockRanks, held.LockRanks, null }.Select(seen =>
        {
            SlotState purge = SlotCodec.Decode(SlotCodec.Encode(new SlotState(version.Name) { IsPurged = true, SeenLocks = seen }));
            Assert.Equal(Describe(purge.Merge(version)), Describe(version.Merge(purge)));
            return version.Merge(purge).Writes.Count > 0;
        }));
    }

    [Fact]
    public void State_with_two_copies_of_one_write_is_repaired_and_a_damaged_one_fails_alone()
    {
        SlotState one = Write(new SlotState(Name), site: 1, clock: 1);
        SharedWrite copy = new(one.Writes[0].Id with { Site = 2 }, one.Writes[0].Record, default);
        byte[] doubled = SlotCodec.Encode(one with { Writes = [copy, one.Writes[0]], Vector = one.Vector.With(copy.Id) });

        Offer offer = Offer.Read([doubled.AsMemory(..^3), doubled], null, 0, default);
        Assert.Equal([Name], offer.Unreadable);
        Assert.Equal(one.Writes[0].Id, Assert.Single(Assert.Single(offer.States).Writes).Id);
    }

    [Fact]
    public void Write_beats_a_removal_that_did_not_know_it_and_no_other()
    {
        SlotState old = Write(new SlotState(Name), site: 1, clock: 1);
        SlotState removed = old with { Writes = [] };
        Assert.Empty(old.Merge(removed).Writes);
        Assert.Equal(2UL, Assert.Single(removed.Merge(Write(old, site: 2, clock: 2)).Writes).Id.Site);
    }

    [Fact]
    public void Lineage_is_stored_as_its_format_says()
    {
        const string Stored = "0000000000000002" + "0000000000000003" + "01" + "0000000000000002" + "00000000000000050000000000000002"
            + "00" + "00" + "01";
        Lineage read = Lineage.Read(Convert.FromHexString(Stored));
        Assert.Equal((2UL, 3UL, ConflictReason.Concurrent), (read.Site, read.From, read.Reason));
        Assert.Equal([new WriteId(2, new Ballot(5, 2))], read.Vector.Latest);
        Assert.Equal(Stored, Convert.ToHexString(read.Encode()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damaged_messages_are_refused_or_read_and_never_throw_anything_else(bool isCompressed)
    {
        Random random = new(2);
        Greeting greeting = new(new SiteMember(1, "north", [new NodeAddress("n", 1)], "", 1, default), Standing.First, "", default, "");
        using Frame frame = Frame.Rent(FrameKind.Request);
        ReadOnlyMemory<byte>[] runs = [.. Enumerable.Range(0, isCompressed ? 4 : 1).SelectMany(_ => Draw(random)).Select(SlotCodec.Encode)];
        Assert.Equal(isCompressed, new Envelope(greeting, "{}"u8.ToArray(), runs).WriteTo(frame, isCompressed) > 0);
        Assert.Equal(runs.Length, Read(frame.Payload.ToArray()));
        int refused = 0;
        for (int round = 0; round < 3000; round++)
        {
            byte[] bytes = frame.Payload[..(round % 10 == 0 ? random.Next(1, frame.PayloadLength) : frame.PayloadLength)].ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            Exception? failure = Record.Exception(() => Read(bytes));
            Assert.True(failure is null or InvalidDataException, $"{round}: {failure}");
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 300, 2999);

        static int Read(byte[] bytes) => new Parcel<int>(0, Envelope.Read(bytes).Runs).ReadStates().Count;
    }

    [Fact]
    public void Damaged_intents_are_refused_or_read_and_never_throw_anything_else()
    {
        WriteIntent intent = new(new Ballot(9, 1), Write(new SlotState(Name), 1, 8), Basis: new Ballot(7, 2));
        byte[] bytes = IntentCodec.Encode(intent);
        WriteIntent read = IntentCodec.Decode(bytes);
        Assert.Equal((intent.Id, intent.Basis, Describe(intent.State)), (read.Id, read.Basis, Describe(read.State)));
        Tables.Mutations.Run(bytes, damaged => IntentCodec.Decode(damaged), failure => failure is InvalidDataException);
    }

    /// <summary>All states that three sites go through while they write, remove, tag and hear of each other.</summary>
    private static List<SlotState> Draw(Random random)
    {
        SlotState[] sites = [new(Name), new(Name), new(Name)];
        List<SlotState> told = [];
        for (ulong clock = 1; clock <= 20; clock++)
        {
            int at = random.Next(sites.Length);
            SlotState state = sites[at];
            told.Add(sites[at] = random.Next(6) switch
            {
                0 or 1 => Write(state, (ulong)at + 1, clock),
                2 => state with { Writes = [] },
                3 => state with { Writes = [.. state.Writes.Select(Tag)] },
                _ => state.Merge(sites[random.Next(sites.Length)]),
            });

            SharedWrite Tag(SharedWrite write) => write with
            {
                Record = write.Record with { Tags = [new("t", $"{clock}")] }, Amended = write.Amended with { Tags = new Ballot(clock, 0) },
            };
        }

        return told;
    }

    private static SlotState Write(SlotState state, ulong site, ulong clock)
    {
        WriteId id = new(site, new Ballot(clock, site));
        VersionRecord record = new() { Size = 3, Pieces = [new DataPiece(default, 3, new ErasureCode(1, 0))] };
        return state with { Vector = state.Vector.With(id), Writes = [new SharedWrite(id, record, default) { Body = "abc"u8.ToArray() }] };
    }

    private static string Describe(SlotState state) => string.Join(
        ' ', state.Writes.Select(write => $"{write.Id}{string.Concat(write.Tags)}").Order().Append(string.Concat(state.Vector.Latest)));
}
