using Cairn.FunctionalTests.Sessions;
using Xunit;

namespace Cairn.FunctionalTests.Identities.Delegation;

/// <summary>The first seed of <see cref="DelegationTests"/>, and the list of its commands, for every change.</summary>
[Trait("suite", "slow")]
public sealed class ShortDelegationTests
{
    [Fact]
    public void Every_route_that_changes_an_account_has_a_command()
    {
        // The import writes the record, and the oracle creates links. The others grant nothing.
        string[] others =
        [
            "PutMigrationRecord", "CreateShare", "EndShare", "TryLifecycleDraft", "ExplainAccess", "CheckChanges",
            "DropConflict", "RestoreConflict",
        ];
        Assert.Empty(DeputyCommand.Routes
            .Where(route => route.Row is { IsOfAccount: true, Method: not "GET" })
            .Select(route => route.Name)
            .Except([.. DeputyCommand.All.Select(command => command.Name), .. others]));
    }

    [Fact]
    public async Task An_administrator_never_gains_a_permission_that_they_could_not_grant()
    {
        await using OpenIdServer provider = await OpenIdServer.StartAsync();
        await DelegationTests.RunAsync(seed: 0, provider, accepted: []);
    }
}
