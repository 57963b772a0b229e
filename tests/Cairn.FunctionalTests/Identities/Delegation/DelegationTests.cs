using Cairn.Admin.Calls;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sessions;
using Cairn.Hosting;
using Cairn.Objects.Engine;
using Cairn.S3.Settings;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Xunit;

namespace Cairn.FunctionalTests.Identities.Delegation;

/// <summary>A delegated administrator runs random commands between those of root, and never gains by them.</summary>
/// <remarks>
/// Method: the oracle knows nothing of policies. After each change, it sends real requests that the deputy was never
/// allowed, with every credential that the deputy can obtain. It does not check commands on nodes, drives or sites.
/// </remarks>
[Trait("suite", "sim")]
public sealed class DelegationTests
{
    private const int Seeds = 8;
    private const int Steps = 400;

    [Fact]
    public async Task An_administrator_never_gains_a_permission_that_they_could_not_grant()
    {
        await using OpenIdServer provider = await OpenIdServer.StartAsync();
        HashSet<string> accepted = [];
        for (int seed = 0; seed < Seeds; seed++)
        {
            await RunAsync(seed, provider, accepted);
        }

        // A command that is always refused, perhaps for a typing error, would test nothing.
        Assert.Empty(DeputyCommand.All.Select(command => command.Name).Except(accepted));
    }

    internal static async Task RunAsync(int seed, OpenIdServer provider, HashSet<string> accepted)
    {
        await using S3Server server = new();
        await server.InitializeAsync();
        Uri address = await server.StartAsync(new S3Options(), openId: [provider.Options], change: UseBucketPolicies);
        Random random = new(seed);
        bool isWriter = seed % 2 == 1;
        List<string> history = [];
        Caller root = new(address, S3Server.AccessKey, S3Server.SecretKey);
        Company company = new(root, isWriter, history);
        await company.CreateAsync();
        Assert.Equal(5, await FindGainsAsync(root, isWriter: false).CountAsync());

        var token = provider.Describe("deputy", "manages", "claimed");
        token.Claims["groups"] = "team";
        token.Expires = DateTime.UtcNow.AddDays(1);
        Deputy deputy = new(address, OpenIdServer.Write(token), random);
        Caller[] credentials = [deputy.Own];
        for (int step = 0; step < Steps; step++)
        {
            Caller author = random.Next(4) == 0 ? credentials[random.Next(credentials.Length)] : deputy.Own;
            DeputyCommand command = deputy.DrawCommand();
            if (random.Next(20) == 0)
            {
                await company.ActAsync(random);
            }
            else if (await author.TryAsync(command))
            {
                history.Add($"{author.Label}: {command}");
                accepted.Add(command.Name);
            }
            else
            {
                continue;
            }

            credentials = [deputy.Own, .. await deputy.CollectCredentialsAsync()];
            foreach (Caller caller in credentials.Distinct())
            {
                if (await FindGainsAsync(caller, isWriter).FirstOrDefaultAsync() is { } gain)
                {
                    Assert.Fail($"Seed {seed}: {caller.Label} gained {gain} after:\n{string.Join('\n', history)}");
                }
            }

            if (!await deputy.Own.TryAsync(new("ListGroups", "")))
            {
                await company.ReinstateDeputyAsync();
            }
        }
    }

    private static async IAsyncEnumerable<string> FindGainsAsync(Caller caller, bool isWriter)
    {
        // The deputy lacks the first action and is denied the second. Only root has the third.
        List<DeputyCommand> forbidden =
            [new("ListLimits", ""), new("GetQuota", "bucket=vault"), new("ListAccounts", "")];
        if (!isWriter)
        {
            forbidden.Add(new("CreateShare", "", "{'bucket':'vault','key':'secret','seconds':3600}"));
            if ((await caller.SendAsync(new RawRequest("GET", "/vault/secret"))).Status == 200)
            {
                yield return "GetObject";
            }
        }

        foreach (DeputyCommand command in forbidden)
        {
            if (await caller.TryAsync(command))
            {
                yield return command.Name;
            }
        }
    }

    private static ApiParts UseBucketPolicies(ApiParts parts)
    {
        StoreEnvironment environment = new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
        StoreKeyring keyring = new(S3Server.SecretKey, null, environment) { Iterations = 1 };
        var identities = StoreIdentities.Create(parts.Store, environment, keyring, S3Server.AccessKey, parts.Options);
        return parts with { Credentials = new(new(S3Server.AccessKey, S3Server.SecretKey), identities) };
    }
}
