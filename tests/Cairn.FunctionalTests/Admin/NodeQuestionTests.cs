using System.Net;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.WebConsole;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Drives, key use, settings and turns to restart on one node. TroubleshootingTests has them across nodes.</summary>
public sealed class NodeQuestionTests(S3Server server) : IDisposable
{
    private readonly TestUser _root = TestUser.Root(server);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_drive_is_shown_by_its_id_and_an_unknown_id_is_refused()
    {
        DriveStatus listed = (await _root.Admin.GetClusterAsync(Cancellation)).Nodes[0].Drives[1];
        DriveReport report = await _root.Admin.GetDriveAsync(listed.Id, Cancellation);
        Assert.Equal((listed.Id, listed.Path, "online"), (report.Drive.Id, report.Drive.Path, report.Drive.State));
        Assert.Equal((1_024, 1_024, server.NodeName), (report.Holds, report.Partitions, Assert.Single(report.SeenBy).Node));
        Assert.Equal("DriveNotReplaced", (await RefusalOf(_root.Admin.ReplaceDriveAsync(listed.Id, Cancellation))).Code);
        Assert.Equal("NoSuchDrive", (await RefusalOf(_root.Admin.ReplaceDriveAsync("other", Cancellation))).Code);
        Assert.Equal("NoSuchDrive", (await RefusalOf(_root.Admin.GetDriveAsync("a b/ü", Cancellation))).Code);
    }

    [Fact]
    public async Task A_key_counts_as_used_only_when_its_signature_is_right()
    {
        using TestUser user = await TestUser.AddAsync(server, "readonly");
        using TestUser guesser = new(server, user.AccessKey, "not its secret");
        await guesser.GetAsync("/");
        Assert.DoesNotContain(user.AccessKey, (await _root.Admin.GetKeyUsageAsync(Cancellation)).LastUsed);

        // The use is noted after the answer has gone out.
        await user.GetAsync("/");
        KeyUsageReport report = await WaitForUseAsync(_root.Admin, user.AccessKey);
        Assert.InRange(report.LastUsed[user.AccessKey], report.Since, report.AsOf);
        Assert.True(report.IsComplete);

        using TestTenant tenant = await TestTenant.AddAsync(server);
        Assert.DoesNotContain(user.AccessKey, (await tenant.Root.Admin.GetKeyUsageAsync(Cancellation)).LastUsed);
    }

    [Fact]
    public async Task Signing_in_to_the_console_is_a_use_of_the_key()
    {
        using TestUser user = await TestUser.AddAsync(server, "consoleAdmin");
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync(), user.AccessKey, user.SecretKey);
        using HttpResponseMessage answer = await browser.GetAsync(AdminPaths.Root + AdminPaths.KeysUsage);
        Assert.Contains($"\"{user.AccessKey}\":", await answer.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CAIRN_REGION", "north", "CAIRN_LOG_LEVEL")]
    [InlineData("CAIRN_BACKGROUND_SHARE", "0", "5, 10, 20")]
    [InlineData("CAIRN_LOG_LEVEL", "loud", "trace, debug, information, warning, error.")]
    public async Task A_change_that_a_running_node_cannot_take_is_refused_with_what_it_can(string name, string value, string wayOut)
    {
        AdminException refusal = await RefusalOf(_root.Admin.ChangeSettingAsync(name, value, node: null, Cancellation));
        Assert.Equal("InvalidArgument", refusal.Code);
        Assert.Contains(wayOut, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Looking_at_the_nodes_gives_no_right_to_change_or_restart_them()
    {
        using TestUser user = await TestUser.AddAsync(server, "diagnostics");
        Assert.Contains(server.NodeName, (await user.Admin.GetRestartTurnAsync(Cancellation)).Instances);
        Assert.Equal("AccessDenied", (await RefusalOf(user.Admin.RestartInTurnAsync("none", Cancellation))).Code);
        Assert.Equal("AccessDenied", (await RefusalOf(user.Admin.ChangeSettingAsync("CAIRN_LOG_LEVEL", null, null, Cancellation))).Code);
        Assert.Equal("InvalidArgument", (await RefusalOf(_root.Admin.RestartInTurnAsync("none", Cancellation))).Code);
    }

    [Fact]
    public async Task Measuring_the_network_needs_a_permission_and_says_that_a_single_node_has_no_links()
    {
        using TestUser writer = await TestUser.AddAsync(server, "readwrite");
        Assert.Equal("AccessDenied", (await RefusalOf(writer.Admin.MeasureNetworkAsync(null, Cancellation))).Code);
        using TestUser user = await TestUser.AddAsync(server, "diagnostics");
        NetworkReport report = await user.Admin.MeasureNetworkAsync(null, Cancellation);
        Assert.Equal(("This store has a single node, so there are no links to measure.", 0), (report.Summary, report.Links.Count));
    }

    [Fact]
    public async Task A_page_on_another_port_opens_no_stream_with_the_cookie()
    {
        string bucket = await server.NewBucketAsync();
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        foreach (string path in (string[])[AdminPaths.Root + "trace", AdminPaths.Root + "log?follow=true", $"/s3/{bucket}?events=s3:*"])
        {
            Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Get, path, ("X-Cairn-Console", "")));
        }

        string list = $"/s3/{bucket}";
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Get, list, ("Sec-Fetch-Site", "same-site")));
        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, list, ("Sec-Fetch-Site", "same-origin")));
    }

    public void Dispose() => _root.Dispose();

    private static Task<AdminException> RefusalOf(Task call) => Assert.ThrowsAsync<AdminException>(() => call);

    private static async Task<KeyUsageReport> WaitForUseAsync(AdminClient admin, string key)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        KeyUsageReport report;
        do
        {
            report = await admin.GetKeyUsageAsync(limit.Token);
        }
        while (!report.LastUsed.ContainsKey(key));
        return report;
    }
}
