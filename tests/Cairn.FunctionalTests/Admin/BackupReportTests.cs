using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Objects.Backups;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Writes status records on a node of its own, and checks how they are reported. No backup runs here.</summary>
public sealed class BackupReportTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Route_verdict_doctor_and_metrics_agree_in_every_state()
    {
        await using S3Server server = new();
        await server.InitializeAsync();
        await ExpectAsync(server, null, "off", null, "configured 0", "failing 0", "overdue 0");
        Assert.Equal(403, (await server.Raw.SendAsync(new RawRequest("GET", "/cairn/admin/v1/backup") { IsSigned = false })).Status);

        (DateTimeOffset now, TimeSpan hour) = (DateTimeOffset.UtcNow, TimeSpan.FromHours(1));
        BackupStatus status = new("/mnt/backup", now, hour, 720 * hour, 168 * hour);
        Assert.Null((await ExpectAsync(server, status.Encode(), "pending", null, "configured 1")).AgeSeconds);
        await ExpectAsync(server, (status with { Since = now.AddDays(-1) }).Encode(), "overdue", "No backup has succeeded", "overdue 1");

        status = status with { Run = new(now - hour, now, "node1") { LastSuccess = now - hour, VersionCount = 7, SizeBytes = 900 } };
        string saved = $"last_success_seconds{{task=\"run\"}} {(now - hour).ToUnixTimeSeconds()}";
        BackupReport report = await ExpectAsync(server, status.Encode(), "ok", null, saved, "age_seconds ", "overdue 0");
        Assert.InRange(report.AgeSeconds!.Value, 3600, 7200);
        Assert.Equal(new BackupScheduleReport("/mnt/backup", 3600, 2_592_000, 604_800), report.Schedule);
        Assert.Equal([new BackupTaskReport("run", now - hour, now, "node1", 7, 900) { LastSuccess = now - hour }], report.Tasks);

        status = status with { SampleRestore = new(now, now, "node2") { Error = "A pack is damaged." } };
        await ExpectAsync(server, status.Encode(), "failing", "sample restore failed on node2: A pack is damaged.", "failing 1", saved);
        await ExpectAsync(server, "[]"u8.ToArray(), "failing", "cannot read the status", "failing 1");
    }

    private static async Task<BackupReport> ExpectAsync(
        S3Server server, byte[]? record, string state, string? problem, params string[] metrics)
    {
        if (record is not null)
        {
            Assert.True((await server.Store.Documents.UpdateAsync(BackupStatus.DocumentName, _ => record, Token)).IsOk);
        }

        using TestUser root = TestUser.Root(server);
        BackupReport report = await root.Admin.GetBackupAsync(Token);
        VerdictReport verdict = await root.Admin.GetHealedVerdictAsync();
        Assert.Equal(state, report.State);
        Assert.Contains(problem ?? "none", report.Problem ?? "none", StringComparison.Ordinal);
        Assert.Equal((problem is null ? "well" : "serviceFailing", record is null ? null : state), (verdict.Code, verdict.Backup?.State));
        Assert.Equal(report.Problem, verdict.Advice.SingleOrDefault(advice => advice.Code == "backupFailing")?.Message);
        DoctorCheck services = (await root.Admin.GetDoctorAsync(Token)).Checks.Single(check => check.Name == "services");
        Assert.Equal(report.Problem, services.Findings.SingleOrDefault()?.Message);

        // A new endpoint has no cached metrics.
        RawResponse scrape = await new RawS3(await server.StartAsync(new S3Options()), server.Signer).GetAsync("/cairn/metrics");
        Assert.All(metrics, metric => Assert.Contains($"\ncairn_backup_{metric}", scrape.Text, StringComparison.Ordinal));
        return report;
    }
}
