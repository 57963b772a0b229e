using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.IcebergRest;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Acts as another engine: it calls the REST catalog and writes manifests. Requests have ' for ".</summary>
/// <remarks>It writes manifests with Cairn's own codec, so only the tests with real peers check that format.</remarks>
internal sealed record OtherEngine(TableEnvironment Parts, Func<CatalogRequest, Task<CatalogAnswer>> Send)
{
    public const string Tables = "namespaces/default/tables";
    public const string Schema = "{'type':'struct','fields':[{'id':1,'name':'n','required':false,'type':'long'}]}";

    public TableAccess Access { get; init; } = TableAccess.Full;

    /// <summary>Throws unless the response has the expected status.</summary>
    public async Task<JsonNode> CallAsync(int status, string method, string path, string body = "")
    {
        string[] parts = path.Split('?', '=');
        Dictionary<string, string> query = parts is [_, var name, var value] ? new() { [name] = value } : [];
        CatalogAnswer answer = await Send(
            new(method, parts[0].Split('/'), query, Encoding.UTF8.GetBytes(body.Replace('\'', '"')), null) { Access = Access });
        JsonNode response = answer.Body.Length == 0 ? new JsonObject() : JsonNode.Parse(answer.Body)!;
        return answer.Status == status ? response : throw new InvalidOperationException($"{method} {path}: {answer.Status} {response}");
    }

    public Task<JsonNode> CreateAsync(string table, string schema = Schema, string partitionFields = "") =>
        CallAsync(200, "POST", Tables, $"{{'name':'{table}','schema':{schema},'partition-spec':{{'fields':[{partitionFields}]}}}}");

    public async Task<JsonNode> LoadAsync(string table) => (await CallAsync(200, "GET", $"{Tables}/{table}"))["metadata"]!;

    public Task<JsonNode> UpdateAsync(string table, string updates, int status = 200) =>
        CallAsync(status, "POST", $"{Tables}/{table}", $"{{'updates':[{updates}]}}");

    public Task<JsonNode> RegisterAsync(int status, string table, string file) =>
        CallAsync(status, "POST", "namespaces/default/register", $"{{'name':'{table}','metadata-location':'{file}'}}");

    /// <summary>Commits a snapshot that adds the files to the main branch.</summary>
    public Task CommitAsync(string table, params DataFile[] files) => CommitAsync(table, files, keepsFiles: true);

    /// <summary>Commits a snapshot that has only these files.</summary>
    public Task OverwriteAsync(string table, params DataFile[] files) => CommitAsync(table, files, keepsFiles: false);

    /// <summary>Writes a table as another catalog would, and returns the address of its metadata file.</summary>
    public async Task<string> WriteExternalAsync(string location, string? dataPath = null, Action<JsonNode>? change = null)
    {
        MetadataEdit empty = new MetadataEdit(Parts.NewId(), location, Parts.Time.GetUtcNow()).SetColumns([new(1, "n", "long")]);
        empty.AddPartitionSpec([]);
        DataFile rows = await PutModelFileAsync(dataPath ?? $"{location}/data/rows.parquet");
        JsonNode metadata = JsonNode.Parse((await AddSnapshotAsync(empty.Preview(), [rows])).Preview().Json)!;
        change?.Invoke(metadata);
        string address = $"{location}/metadata/1.metadata.json";
        await Parts.Store.PutAsync(StoreKeys.KeyOf(address), Encoding.UTF8.GetBytes($"{metadata}"), PutCondition.None, default);
        return address;
    }

    /// <summary>Stores one row for <see cref="ModelEngine"/> in an unpartitioned file.</summary>
    public async Task<DataFile> PutModelFileAsync(string path)
    {
        byte[] row = """{"id":"a","timestamp":0,"value":1}"""u8.ToArray();
        await Parts.Store.PutAsync(StoreKeys.KeyOf(path), row, PutCondition.None, default);
        return new DataFile(path, 1, row.Length) { Partition = new(0, []) };
    }

    private async Task CommitAsync(string table, DataFile[] files, bool keepsFiles)
    {
        TableMetadata before = new(Encoding.UTF8.GetBytes((await LoadAsync(table)).ToJsonString()));
        JsonNode snapshot = (await AddSnapshotAsync(before, files, keepsFiles)).GetList("snapshots")[^1]!;
        await UpdateAsync(table, $"{{'action':'add-snapshot','snapshot':{snapshot}}},"
            + $"{{'action':'set-snapshot-ref','ref-name':'main','type':'branch','snapshot-id':{snapshot["snapshot-id"]}}}");
    }

    private async Task<MetadataEdit> AddSnapshotAsync(TableMetadata table, DataFile[] files, bool keepsFiles = true)
    {
        MetadataEdit edit = new(table, Parts.Time);
        SnapshotFiles before =
            await new SnapshotReader(Parts.Store, Parts.Memory).ReadAsync(table, keepsFiles ? table.Current : null, default);
        await new SnapshotWriter(Parts).AddAsync(edit, table, before, FileChange.Of(files), default);
        return edit;
    }
}
