using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.FunctionalTests.Hosting;
using Cairn.Migration.Runs;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>
/// Compares dry runs with real runs. The histories have no damaged content, which a dry run cannot foresee.
/// </summary>
public sealed partial class MigrationTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 16)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_dry_run_changes_nothing_and_reports_what_the_real_run_does(int seed)
    {
        var random = new Random(seed);
        bool hasLock = seed % 4 == 0;
        if (seed % 2 == 0)
        {
            await PutAsync(Source, "", Versioning, "versioning");
        }

        if (hasLock)
        {
            const string Lock =
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
            await PutAsync(Source, "", Lock, "object-lock");
        }

        ExportIdentities();
        await FillAsync("a", "b", "c");
        await ChangeAsync(Source, random, hasLock, count: 4);
        await CompareRunsAsync(new());

        await ChangeAsync(Source, random, hasLock, count: 8);
        await ChangeAsync(Target, random, hasLock, count: random.Next(2) * 3);
        if (random.Next(4) == 0)
        {
            using var admin = new AdminClient(Connect(server.Address));
            await admin.RemoveUserAsync(Name, Token);
        }

        await CompareRunsAsync(new()
        {
            AllowsRunAfterSwitch = random.Next(2) == 0,
            Deletes = random.Next(4) > 0,
            Guard = new DeletionGuard(random.Next(2) == 0),
            OverwritesSettings = random.Next(2) == 0,
        });
    }

    private async Task CompareRunsAsync(MigrationOptions options)
    {
        string before = await DescribeTargetAsync();
        MigrationReport predicted = await MigrateAsync(options with { IsDryRun = true });
        string[] findings = Describe();
        Assert.Equal(before, await DescribeTargetAsync());
        MigrationReport actual = await MigrateAsync(options);
        Assert.Equal(findings, Describe());
        Assert.Equal(predicted, actual with { IsComplete = false });

        // Other tests add and remove identities of the shared target.
        string[] Describe() =>
        [
            .. _findings.Where(
                finding => finding.Item.Contains(Name, StringComparison.Ordinal) || finding.Item == "Cairn")
                .Select(finding => $"{finding.Kind} {finding}").Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Makes random requests. Some fail, for example because the key is missing or locked.</summary>
    private async Task ChangeAsync(RawS3 store, Random random, bool hasLock, int count)
    {
        for (int step = 0; step < count; step++)
        {
            string key = "abcd"[random.Next(4)].ToString();
            string tags = Tags.Replace("c+d=e", $"{random.Next()}", StringComparison.Ordinal);
            string hold = $"<LegalHold><Status>{(random.Next(3) == 0 ? "OFF" : "ON")}</Status></LegalHold>";
            string[] versions =
            [
                .. (await store.GetAsync($"/{_bucket}", $"prefix={key}&versions")).Xml.Descendants()
                    .Where(element => element.Name.LocalName == "VersionId").Select(element => element.Value),
                "null",
            ];
            await (random.Next(8) switch
            {
                0 or 1 => SendAsync(key, "", $"{random.Next()}"),
                2 => DeleteAsync(store, key),
                3 or 4 => RemoveAsync(key, versions[random.Next(Math.Max(1, versions.Length - 1))]),
                5 => SendAsync("", "tagging", tags),
                6 when hasLock => SendAsync(key, "legal-hold", hold),
                _ => SendAsync(key, "tagging", tags),
            });
        }

        Task<RawResponse> SendAsync(string key, string query, string body) =>
            store.SendAsync(new RawRequest("PUT", $"/{_bucket}/{key}") { Query = query }.WithText(body));

        async Task<RawResponse> RemoveAsync(string key, string id)
        {
            await SendAsync(key, $"legal-hold&versionId={id}", "<LegalHold><Status>OFF</Status></LegalHold>");
            return await DeleteAsync(store, key, $"versionId={id}");
        }
    }
}
