using System.Text.Json;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>Method: the command line adds two accounts, boto3 works as both of them, and the accounts are removed again.</summary>
[Trait("suite", "interop")]
public sealed class AccountTests(ClientNode node) : ClientSession(node)
{
    [Fact]
    public async Task Two_accounts_share_exactly_what_the_bucket_policy_names()
    {
        List<string> ids = [];
        foreach (string name in (string[])["acme", "other"])
        {
            string receipt = (await AdministerAsync("account", "add", name, "--json")).Output;
            await File.WriteAllTextAsync(Path.Combine(Scratch.Location, name + ".json"), receipt);
            ids.Add(JsonElement.Parse(receipt).GetProperty("id").GetString()!);
        }

        Dictionary<string, string> environment = new() { ["PYTHONWARNINGS"] = "ignore" };
        await new ForeignProgram(InstalledPrograms.Older("python3"), Scratch.Location, environment)
            .CallAsync(
                RepositoryFolder.Source("Clients", "Python", "boto3_session.py"),
                "accounts", Url, Endpoint.AccessKey, Endpoint.SecretKey, Bucket, Scratch.Location);
        string accounts = (await AdministerAsync("account", "list")).Output;
        foreach (string id in ids)
        {
            Assert.Contains(id, accounts, StringComparison.Ordinal);
            await AdministerAsync("account", "remove", id);
        }

        Assert.Single((await AdministerAsync("account", "list")).Lines);
    }

    private new async Task<ProgramResult> AdministerAsync(params string[] command) =>
        (await base.AdministerAsync(command)).EnsureSuccess();
}
