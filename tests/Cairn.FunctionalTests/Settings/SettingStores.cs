using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Xunit;

namespace Cairn.FunctionalTests.Settings;

/// <summary>Two stores, and the ways to copy a bucket between them. Each returns the problems that it names.</summary>
public sealed class SettingStores : IAsyncLifetime, IMigrationObserver
{
    private readonly DirectoryInfo _backup = Directory.CreateTempSubdirectory("cairn-settings-");

    public SettingStore Source { get; } = new();

    public SettingStore Target { get; } = new();

    /// <summary>The findings of the last migration.</summary>
    public List<Finding> Findings { get; } = [];

    public async ValueTask InitializeAsync()
    {
        await Source.InitializeAsync();
        await Target.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
        _backup.Delete(recursive: true);
    }

    void IMigrationObserver.OnPlan(MigrationPlan plan) => Findings.Clear();

    void IMigrationObserver.OnProgress(MigrationProgress progress)
    {
    }

    void IMigrationObserver.OnFinding(Finding finding) => Findings.Add(finding);

    public async Task<string> CreateAsync()
    {
        Source.Refuse = null;
        Target.Refuse = null;
        string bucket = $"copy-{Guid.NewGuid():N}";
        await Source.S3.CreateBucketAsync(bucket, default);
        await Source.Server.Raw.PutAsync($"/{bucket}/open", "open");
        await Source.Server.Raw.PutAsync($"/{bucket}/secret", "secret");
        return bucket;
    }

    public async Task<string[]> MigrateAsync(string bucket, RuleActivation rules = RuleActivation.Auto)
    {
        MigrationOptions options = new() { Buckets = [bucket], Rules = rules, RetryDelay = TimeSpan.Zero };
        using S3Source source = new(Source.Watched, options);
        try
        {
            await Migrator.RunAsync(source, Target.Watched, options, this, default);
        }
        catch (IOException failure) when (failure.InnerException is AdminException)
        {
            // A run ends if it cannot save its record.
            return [failure.Message];
        }

        return
        [
            .. from finding in Findings
               where finding.Kind is FindingKind.SettingProblem or FindingKind.ObjectProblem
               select finding.Item.Replace($" of bucket {bucket}", "", StringComparison.Ordinal),
        ];
    }

    public async Task<string[]> RestoreAsync(string bucket)
    {
        List<string> lines = [];
        BackupProgress progress = new(line =>
        {
            lock (lines)
            {
                lines.Add(line);
            }
        });
        BucketArchive archive = new(new FolderFiles(_backup.FullName), new(new byte[BackupKey.SecretBytes]), bucket);
        using AdminClient sourceAdmin = new(Source.Watched);
        RemoteBucket source = new(Source.S3, sourceAdmin, bucket, progress.Tell);
        BackupRun run =
            await new BucketBackup(source, archive, "test", DateTimeOffset.UtcNow, progress).RunAsync(false, default);

        using S3Client client = new(Target.Watched);
        using AdminClient admin = new(Target.Watched);
        RestoreOptions options = new() { IsApplied = true, WithSettings = true };
        try
        {
            await new BucketRestore(archive, new RemoteBucket(client, admin, bucket, progress.Tell), options, progress)
                .RunAsync(run, default);
        }
        catch (Exception failure) when (failure is BackupException or S3Exception)
        {
            progress.Fail("restore", failure.Message);
        }

        return [.. lines.Where(line => line.StartsWith("FAILED", StringComparison.Ordinal))];
    }

    /// <summary>An export omits the buckets that it may not read, so this applies only the given one.</summary>
    public async Task<string[]> ExportAndApplyAsync(string bucket)
    {
        bool IsOther(string path) =>
            path.StartsWith("/copy-", StringComparison.Ordinal) && !path.Contains(bucket, StringComparison.Ordinal);
        Source.Refuse = request => Task.FromResult(IsOther(request.Path.ToString()) ? 403 : 0);
        using Provisioner source = new(Source.Watched);
        return await ApplyAsync(await source.ExportAsync(default), prunes: false);
    }

    public async Task<string[]> ApplyAsync(string yaml, bool prunes)
    {
        using Provisioner target = new(Target.Watched);
        Declaration declaration = Declaration.Parse(yaml, "store.yaml", new(_ => null, _ => "", _ => []));
        try
        {
            await target.ApplyAsync(await target.PlanAsync(declaration, prunes, default), default);
            return [];
        }
        catch (Exception failure) when (failure is ProvisioningException or AdminException)
        {
            return [failure.Message];
        }
    }
}
