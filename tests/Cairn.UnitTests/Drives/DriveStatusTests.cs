using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Checks every event in every status, and every combination of the rows that store a status.</summary>
public sealed class DriveStatusTests
{
    private static readonly DriveId Own = new(new Guid("00000000-0000-0000-0000-000000000001"));
    private static readonly DriveId Witness = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"));
    private static readonly DriveEvent[] Events = Enum.GetValues<DriveEvent>();
    private static readonly bool[] Both = [false, true];

    private static readonly DriveStatus[] All =
    [
        .. from stage in Enum.GetValues<DriveStage>()
           from isComplete in Both
           from cleanup in Enum.GetValues<DriveCleanup>()
           where !(stage == DriveStage.Outdated && isComplete)
           select new DriveStatus(stage, isComplete, cleanup, stage is DriveStage.Suspected or DriveStage.Refused ? Witness : null),
    ];

    // A status has three letters: its stage, Complete or Incomplete, and its cleanup. On the left, a dot matches any
    // letter. On the right, it keeps the letter. The first match applies, and an event without a match does not apply.
    private static readonly Dictionary<DriveEvent, string> Table = new()
    {
        [DriveEvent.LostWrites] = "S.N>OIR S..>OI. ..N>.IR ...>.I.",
        [DriveEvent.Confirmed] = "U..>T..",
        [DriveEvent.Accused] = "U..>S.. T..>S..",
        [DriveEvent.Outvoted] = "U..>R.. T..>R.. S..>R.. O..>R..",
        [DriveEvent.Cleared] = "S..>U.. R..>U..",
        [DriveEvent.PruningBegan] = "S.N>OIR S..>OI. O.N>OIR O..>OI.",
        [DriveEvent.PruningEnded] = "O.M>UIR O..>UI.",
        [DriveEvent.Rebuilt] = "UI.>.C. TI.>.C.",
        [DriveEvent.Accepted] = ".I.>UCM S..>UCM R..>UCM",
        [DriveEvent.Merged] = "..M>..R",
        [DriveEvent.ShardRetained] = "..N>..R",
        [DriveEvent.ShardsReleased] = "U.R>..N T.R>..N",
    };

    private static IEnumerable<(DriveStatus From, DriveEvent Change, DriveStatus To)> Transitions =>
        from status in All
        from change in Events
        let next = status.After(change, Witness)
        where next is not null
        select (status, change, next);

    [Fact]
    public void Every_event_in_every_status_follows_the_table() => Assert.All(All, status => Assert.All(Events, change =>
    {
        string letters = Spell(status)!;
        string? rule = Table[change].Split(' ')
            .FirstOrDefault(candidate => letters.Zip(candidate).All(pair => pair.Second == '.' || pair.Second == pair.First));
        string? expected = rule is null ? null : string.Concat(letters.Zip(rule[4..], (old, next) => next == '.' ? old : next));
        Assert.Equal(expected, Spell(status.After(change, Witness)));
    }));

    [Fact]
    public void Every_transition_keeps_the_rules_of_safety() => Assert.All(Transitions, step =>
    {
        Assert.Contains(step.To, All);
        AssertOnly(step.From.HasFinding && !step.To.HasFinding, DriveEvent.Cleared, DriveEvent.PruningEnded, DriveEvent.Accepted);
        AssertOnly(step.From.Stage == DriveStage.Refused && step.To.Stage != DriveStage.Refused, DriveEvent.Cleared, DriveEvent.Accepted);
        AssertOnly(!step.From.IsComplete && step.To.IsComplete, DriveEvent.Rebuilt, DriveEvent.Accepted);
        AssertOnly(step.From.HasFinding && step.To.IsVoting, DriveEvent.Cleared, DriveEvent.Accepted);
        AssertOnly(step.From.Stage != DriveStage.Trusted && step.To.Stage == DriveStage.Trusted, DriveEvent.Confirmed);
        AssertOnly(step.From.IsRetaining && !step.To.IsRetaining, DriveEvent.ShardsReleased);

        void AssertOnly(bool happens, params DriveEvent[] causes) => Assert.True(!happens || causes.Contains(step.Change));
    });

    [Fact]
    public void Every_status_can_return_to_normal_service_without_an_operator()
    {
        HashSet<DriveStatus> reached = [new(DriveStage.Trusted, IsComplete: true, DriveCleanup.None)];
        for (int round = 0; round < All.Length; round++)
        {
            reached.UnionWith(
                [.. Transitions.Where(step => step.Change != DriveEvent.Accepted && reached.Contains(step.To)).Select(step => step.From)]);
        }

        Assert.Empty(All.Except(reached));
    }

    [Fact]
    public async Task Every_combination_of_rows_loads_and_is_replaced_by_any_status()
    {
        for (int bits = 0; bits < 1 << 7; bits++)
        {
            bool[] flags = [.. Enumerable.Range(0, 7).Select(bit => ((bits >> bit) & 1) == 1)];
            (bool isRecovering, bool isRestored, bool isLiftable, bool wasVoting) = (flags[0], flags[1], flags[2], flags[3]);
            (bool isRefused, bool isAccepted, bool isRetaining) = (flags[4], flags[5], flags[6]);
            Dictionary<string, byte[]?> rows = new()
            {
                ["identity"] = SystemRow.EncodeIdentity(Own, isRecovering),
                ["restored"] = isRestored ? [] : null,
                ["suspicion"] = isLiftable ? CreateSuspicion(wasVoting, isRefused) : null,
                ["accepted"] = isAccepted ? [] : null,
                ["retaining"] = isRetaining ? [] : null,
            };

            DriveStatus loaded = await ReadAsync(rows);

            Assert.Contains(loaded, All);
            Assert.Equal(isRestored, loaded.HasFinding);
            Assert.Equal(!isRestored && !isRecovering, loaded.IsVoting);
            Assert.Equal(isRestored && isLiftable && isRefused, loaded.Stage == DriveStage.Refused);
            Assert.Equal(isRestored && isLiftable ? wasVoting : null, loaded.After(DriveEvent.Cleared)?.IsVoting);
            Assert.Equal(isAccepted, loaded.Cleanup == DriveCleanup.Merge);
            Assert.Equal(isAccepted || isRetaining, loaded.IsRetaining);
            foreach (DriveStatus next in All)
            {
                DriveStage stage = next.Stage == DriveStage.Trusted ? DriveStage.Unchecked : next.Stage;
                Assert.Equal(next with { Stage = stage }, await ReadAsync(Store(next, rows)));
            }
        }
    }

    [Fact]
    public void Rows_have_the_form_that_releases_read() => Assert.All(All, status =>
    {
        Dictionary<string, byte[]?> rows = Store(status, []);
        Assert.Equal(SystemRow.EncodeIdentity(Own, !status.IsVoting), rows["identity"]);
        Assert.Equal(
            status.Witness is null ? null : CreateSuspicion(status.IsComplete, status.Stage == DriveStage.Refused), rows["suspicion"]);
        Assert.Equal(status.Cleanup == DriveCleanup.Merge ? SystemRow.EncodeMark("accepted"u8.ToArray()) : null, rows["accepted"]);
        Assert.Equal(status.IsRetaining ? SystemRow.EncodeMark("retaining"u8.ToArray()) : null, rows["retaining"]);
    });

    [Fact]
    public void No_status_lets_an_older_release_vote_in_lost_ranges() => Assert.All(All, status =>
    {
        byte[] identity = StatusRows.Encode(Own, status, hasLostRanges: true).Single(row => row.Key == SystemRow.IdentityKey).Row!;
        Assert.Equal(1, identity[1] & 1);
        Assert.Equal(!status.IsVoting, SystemRow.DecodeIdentity(identity).IsRecovering);
    });

    private static string? Spell(DriveStatus? status) =>
        status is null ? null : $"{status.Stage.ToString()[0]}{(status.IsComplete ? 'C' : 'I')}{status.Cleanup.ToString()[0]}";

    private static byte[] CreateSuspicion(bool wasVoting, bool isRefused)
    {
        byte[] fields = Convert.FromHexString($"0100112233445566778899aabbccddeeff0{(wasVoting ? 1 : 0)}0{(isRefused ? 1 : 0)}");
        byte[] row = [.. fields, .. new byte[RowSeal.Size]];
        RowSeal.Write(IndexFamily.System, "suspicion"u8, row);
        return row;
    }

    private static Dictionary<string, byte[]?> Store(DriveStatus status, Dictionary<string, byte[]?> before)
    {
        Dictionary<string, byte[]?> rows = new(before) { ["restored"] = [] };
        foreach ((byte[] key, byte[]? row) in StatusRows.Encode(Own, status, hasLostRanges: false))
        {
            rows[Encoding.ASCII.GetString(key)] = row;
        }

        return rows;
    }

    private static ValueTask<DriveStatus> ReadAsync(Dictionary<string, byte[]?> rows) => StatusRows.ReadAsync(
        key => ValueTask.FromResult(rows[Encoding.ASCII.GetString(key)]), SystemRow.DecodeIdentity(rows["identity"]).IsRecovering);
}
