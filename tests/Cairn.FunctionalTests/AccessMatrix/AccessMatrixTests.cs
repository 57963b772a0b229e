using Cairn.Security.Identities;
using Cairn.TestRunner;
using Xunit;

namespace Cairn.FunctionalTests.AccessMatrix;

/// <summary>Crosses every kind of credential with every way to take access away.</summary>
/// <remarks>
/// Method: the administrator works on one node. Clients use another node of that cluster, where a change must apply as
/// soon as it is confirmed, and another site, where it must apply once it has arrived.
/// Limits: this does not check expiry, downloads in progress, or the credentials of earlier releases.
/// </remarks>
[StartFirst]
[Trait("suite", "sim")]
public sealed class AccessMatrixTests(MatrixSites sites) : IClassFixture<MatrixSites>
{
    private readonly List<string> _findings = [];

    public static TheoryData<string> Ways => [.. Withdrawals.All.Keys];

    [Fact]
    public async Task Every_kind_of_credential_has_a_row_that_works()
    {
        await using CredentialRows rows = new(await CreateSubjectsAsync(), sites.South);
        await IssueAsync(rows);
        Assert.Equal(Enum.GetValues<CredentialKind>(), rows.All.Select(row => row.Kind).Distinct().Order());
        await CheckAsync("before any change", rows.All, _ => true);
        Assert.True(_findings.Count == 0, string.Join('\n', _findings));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Access_that_was_taken_away_stays_away(string name)
    {
        Withdrawal way = Withdrawals.All[name];
        Subjects subjects = await CreateSubjectsAsync();
        await using CredentialRows north = new(subjects, sites.North), south = new(subjects, sites.South);
        await IssueAsync(north, south);

        await way.TakeAsync(subjects);
        await CheckAsync("at once", north.All.Where(row => !row.IsShared && IsUsable(row)), IsLeft);
        await sites.SettleAsync();
        await CheckAsync(
            "after the change", [.. north.All.Where(row => row.IsShared), .. south.All.Where(IsUsable)], IsLeft);
        if (way.UndoAsync is not null)
        {
            await way.UndoAsync(subjects);
            await sites.SettleAsync();
            IEnumerable<HeldCredential> rows =
                [.. north.All.Concat(south.All).Where(row => !row.IsConnected), .. north.Idle, .. south.Idle];
            await CheckAsync("after the undo", rows.Where(IsUsable), row => way.LeavesWorking(row, isUndone: true));
        }

        Assert.True(_findings.Count == 0, string.Join('\n', _findings));

        bool IsUsable(HeldCredential row) => !(row.IsConnected && way.Restarts);

        bool IsLeft(HeldCredential row) => way.LeavesWorking(row, isUndone: false);
    }

    private async Task<Subjects> CreateSubjectsAsync()
    {
        Subjects subjects = new(sites);
        await subjects.CreateAsync();
        await sites.SettleAsync();
        return subjects;
    }

    private async Task IssueAsync(params CredentialRows[] all)
    {
        await Task.WhenAll(all.Select(rows => rows.IssueAsync()));
        await sites.SettleAsync();
    }

    private async Task CheckAsync(string when, IEnumerable<HeldCredential> rows, Func<HeldCredential, bool> mustWork)
    {
        foreach (HeldCredential row in rows)
        {
            if (await row.WorksAsync() != mustWork(row))
            {
                _findings.Add($"{row.Kind} of {row.Holder} {(mustWork(row) ? "is refused" : "works")} {when}.");
            }
        }
    }
}
