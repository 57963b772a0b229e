using System.Text.Json;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Cairn.FunctionalTests.Recovery;
using Cairn.Server.Options;
using Cairn.TablesApi.Configuration;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Writes, deletes and flushes rows at home, also during both kinds of backup, and restores the tables bucket in place.</summary>
internal sealed class TablesFeature : Feature
{
    private const string ApiKey = "the-key-of-the-model-0123456789";
    private const string Table = "events";

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private HashSet<string> _rows = [];

    /// <summary>The rows that were written during the backup that was restored. Each of them may be there or not.</summary>
    private string[] _undecided = [];

    private Action? _rewindBucket;
    private int _written;

    public override string[] Covers =>
        ["tables WriteData", "tables DeleteData", "tables FoldTable", "tables QueryData", "job tables-..."];

    public override int StepCount => 4;

    public override void Configure()
    {
        Dictionary<string, string> variables = new()
        {
            ["CAIRN_TABLES_ADDRESS"] = "127.0.0.1:0",
            ["CAIRN_TABLES_GRPC_ADDRESS"] = "off",
            ["CAIRN_TABLES_METRICS_ADDRESS"] = "off",
            ["CAIRN_TABLES_POSTGRES_ADDRESS"] = "off",
            ["CAIRN_TABLES_API_KEYS"] = ApiKey,
            ["CAIRN_TABLES_BUCKET"] = SmallStore.TablesBucket,
            ["CAIRN_TABLES_CACHE_DIR"] = Path.Combine(Run.Folder, "tables-cache"),
        };
        ServiceModel model = TableServiceSettings.Read(_ => null, variables, isOwnProcess: false, out IReadOnlyList<string> problems);
        Assert.Empty(problems);
        string[] worker = [Path.Combine(AppContext.BaseDirectory, "cairn"), "sql-worker"];
        Home.Tables = model with { Engine = model.Engine with { WorkerCommand = worker } };
    }

    public override Task StartAsync() => WriteAsync();

    public override async Task<bool> StepAsync()
    {
        if (Run.Find<BucketBackupFeature>() is not null && Run.Chance(60))
        {
            await UseBucketBackupAsync();
        }

        await WriteAsync();
        await CheckAsync();
        if (Run.Chance(50))
        {
            string id = Run.Pick([.. _rows.Order(StringComparer.Ordinal)]);
            Run.Log($"home: delete the row {id}");
            await CallAsync(HttpMethod.Delete, $"data/{Table}/{id}", new { });
            _rows.Remove(id);
        }

        if (Run.Chance(50))
        {
            await FlushAsync();
        }

        return true;
    }

    public override async Task<Action> SaveAsync(Func<Task> backUp)
    {
        await CheckAsync();
        string[] before = [.. _rows];
        Task backup = backUp();
        for (int round = 0; round < 3 && !backup.IsCompleted; round++)
        {
            await WriteAsync();
            await FlushAsync();
        }

        await backup;
        string[] meanwhile = [.. _rows.Except(before)];
        return () =>
        {
            _rows = [.. before];
            _undecided = meanwhile;
        };
    }

    public override Task FinishAsync() => CheckAsync();

    private async Task UseBucketBackupAsync()
    {
        string[] backup = [.. BucketBackupFeature.Locate(Run, "tables-backup"), SmallStore.TablesBucket];
        string[] root = ["--endpoint", $"{Home.Address}", "--access-key", Home.Root.AccessKey, "--secret-key", Home.Root.SecretKey];
        if (_rewindBucket is null)
        {
            _rewindBucket = await SaveAsync(() => Commands.RunAsync(Run, mayFail: false, ["backup", "run", .. backup, .. root]));
            return;
        }

        await Commands.RunAsync(Run, mayFail: false, ["backup", "restore", .. backup, "--apply", "--remove", .. root]);
        _rewindBucket();
    }

    private async Task WriteAsync()
    {
        string id = $"row{++_written}";
        Run.Log($"home: write the row {id}");
        await CallAsync(HttpMethod.Post, "data", new { table = Table, id, payload = new { text = id } });
        _rows.Add(id);
    }

    private Task<JsonElement> FlushAsync()
    {
        Run.Log("home: flush the table");
        return CallAsync(HttpMethod.Post, $"tables/{Table}/fold", new { });
    }

    private async Task CheckAsync()
    {
        JsonElement page = await CallAsync(HttpMethod.Post, "query", new { sql = $"SELECT text FROM {Table}" });
        string[] found = [.. JsonElement.Parse(page.GetProperty("result_json").GetString()!).EnumerateArray()
            .Select(row => row.GetProperty("text").GetString()!)];
        _rows.UnionWith(found.Intersect(_undecided));
        _undecided = [];
        Assert.Equal(_rows.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
    }

    private async Task<JsonElement> CallAsync(HttpMethod method, string path, object body)
    {
        Assert.True(await Home.Node.Tables!.Started.WaitAsync(Waiting.Limit));
        using HttpRequestMessage request = new(method, $"{Home.Node.Tables.RestAddresses.First()}/v1/{path}");
        request.Headers.Add("X-API-Key", ApiKey);
        request.Content = JsonContent.Create(body);
        using HttpResponseMessage response = await Http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        return JsonElement.Parse(text);
    }
}
