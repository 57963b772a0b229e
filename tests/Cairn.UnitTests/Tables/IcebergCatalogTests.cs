using System.Text;
using System.Text.Json.Nodes;
using Cairn.Hosting;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.IcebergRest;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The REST catalog over a bucket in memory. Requests have ' for ". Real engines use it in the system tests.</summary>
public sealed class IcebergCatalogTests : IAsyncDisposable
{
    private const string Tables = "namespaces/default/tables";
    private const string T = Tables + "/t";
    private const string Schema = "{'type':'struct','fields':[{'id':1,'name':'n','required':false,'type':'long'}]}";
    private const string Create = "{'name':'t','schema':" + Schema + "}";
    private const string Refused = "400 BadRequestException";

    private readonly MemoryBucket _bucket = new(TimeProvider.System);
    private readonly TableService _service;
    private JsonNode? _last;
    private string? _obstacle;

    public IcebergCatalogTests()
    {
        SystemEntropy entropy = new();
        _service = new(
            new(_bucket, new ModelEngine(_bucket, entropy), new() { NodeId = "n" }, TimeProvider.System, entropy, new PoolWork())
            {
                AllowFullCatalogAsync = (_, _) => new(_obstacle),
                AllowPostgresTablesAsync = (_, _) => new(_obstacle),
            });
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Location => (string)_last!["metadata"]!["location"]!;

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact]
    public async Task A_namespace_is_made_changed_and_dropped_once_it_is_empty()
    {
        await ExpectAsync("404 NoSuchNamespaceException", "POST", "namespaces/a/tables", Create);
        await ExpectAsync("200", "POST", "namespaces", "{'namespace':['a'],'properties':{'x':'1','y':'2'}}");
        await ExpectAsync("409 AlreadyExistsException", "POST", "namespaces", "{'namespace':['a']}");
        await ExpectAsync(Refused, "POST", "namespaces", "{'namespace':['a','b/c']}");
        Assert.Equal("{'namespaces':[['a'],['default']]}", await ExpectAsync("200", "GET", "namespaces"));
        Assert.Equal("{'namespaces':[]}", await ExpectAsync("200", "GET", "namespaces?parent=a"));
        Assert.Equal(
            "{'updated':['z'],'removed':['x'],'missing':['w']}",
            await ExpectAsync("200", "POST", "namespaces/a/properties", "{'updates':{'z':'3'},'removals':['x','w']}"));
        Assert.Equal(
            "{'namespace':['a'],'properties':{'z':'3','y':'2','location':'s3://tables/tables'}}",
            await ExpectAsync("200", "GET", "namespaces/a"));

        await ExpectAsync("200", "POST", "namespaces/a/tables", Create);
        await ExpectAsync("409 NamespaceNotEmptyException", "DELETE", "namespaces/a");
        await ExpectAsync("204", "DELETE", "namespaces/a/tables/t");
        await ExpectAsync("204", "DELETE", "namespaces/a");
        await ExpectAsync("404 NoSuchNamespaceException", "HEAD", "namespaces/a");
    }

    [Fact]
    public async Task A_table_is_made_renamed_and_dropped()
    {
        const string Rename = "{'source':{'namespace':['default'],'name':'t'},'destination':{'namespace':['default'],'name':'u'}}";
        await ExpectAsync("200", "POST", Tables, Create);
        string location = Location;
        await ExpectAsync("409 AlreadyExistsException", "POST", Tables, Create);
        await ExpectAsync("204", "POST", "tables/rename", Rename);
        await ExpectAsync("404 NoSuchTableException", "GET", T);
        await ExpectAsync("404 NoSuchTableException", "POST", "tables/rename", Rename);
        Assert.Equal("{'identifiers':[{'namespace':['default'],'name':'u'}]}", await ExpectAsync("200", "GET", Tables));

        await ExpectAsync("200", "POST", Tables, Create);
        await ExpectAsync("409 AlreadyExistsException", "POST", "tables/rename", Rename);
        await ExpectAsync("200", "GET", Tables + "/u");
        Assert.Equal(location, Location);
        await ExpectAsync("204", "DELETE", Tables + "/u");
        await ExpectAsync("404 NoSuchTableException", "HEAD", Tables + "/u");
        await ExpectAsync("501 UnsupportedOperationException", "POST", "transactions/commit", "{}");
    }

    [Theory]
    [InlineData("my-table", "200")]
    [InlineData("2024_sales", "200")]
    [InlineData("_staging", "200")]
    [InlineData("a b", Refused)]
    public async Task Any_name_can_be_asked_for_and_those_of_engines_can_be_created(string name, string outcome)
    {
        await ExpectAsync("404 NoSuchTableException", "HEAD", $"{Tables}/{name}");
        await ExpectAsync(outcome, "POST", Tables, Create.Replace("'t'", $"'{name}'", StringComparison.Ordinal));
        Assert.Equal(outcome == Refused ? 0 : 1, (await _service.Definitions.ListAsync(null, TableAccess.Full, Cancellation)).Count);
    }

    [Fact]
    public async Task A_table_with_unique_ids_takes_no_rows_of_an_engine()
    {
        await _service.Definitions.CreateAsync("t", new() { HasUniqueIds = true }, [], ifNotExists: false, Cancellation);
        await ExpectAsync("200", "GET", T);
        Assert.Contains("unique_id", await ExpectAsync(Refused, "POST", T, $"{{'updates':[{await WriteSnapshotAsync(Location, 1)}]}}"));
    }

    [Fact]
    public async Task An_engine_that_drops_a_table_of_Cairn_does_not_purge_it()
    {
        await _service.Definitions.CreateAsync("t", new(), [], ifNotExists: false, Cancellation);
        await ExpectAsync("204", "DELETE", T + "?purgeRequested=true");
        string newest = _bucket.Keys(StoreKeys.Tables).Max(StringComparer.Ordinal)!;
        TableMetadata metadata = new((await _bucket.ReadAsync(newest, Cancellation))!.Content);
        Assert.Equal((true, false), (metadata.Properties.ContainsKey("cairn.dropped-ms"), metadata.Properties.ContainsKey("cairn.purged")));
    }

    [Fact]
    public async Task A_branch_keeps_its_retention_when_Cairn_moves_it_and_keeps_its_snapshots()
    {
        await ExpectAsync("200", "POST", Tables, Create);
        string location = Location;
        for (int number = 1; number <= 3; number++)
        {
            string updates = (await WriteSnapshotAsync(location, number))
                .Replace("'schema-id':0", $"'schema-id':0,'parent-snapshot-id':{number - 1}", StringComparison.Ordinal);
            await ExpectAsync("200", "POST", T, $"{{'updates':[{updates[..^1]},'min-snapshots-to-keep':2}}]}}");
        }

        TableMetadata before = new(Encoding.UTF8.GetBytes(_last!["metadata"]!.ToJsonString()));
        TableMetadata after = new MetadataEdit(before, TimeProvider.System).SetRef("main", 3).Preview();
        Assert.Equal([3, 2], ExpiryPlan.FindKept(after, "main", after.Retentions["main"], DateTimeOffset.UtcNow).Distinct());
    }

    [Fact]
    public async Task An_unused_schema_is_removed_and_the_current_one_is_not()
    {
        const string Remove = "{'updates':[{'action':'remove-schemas','schema-ids':[0]}]}";
        await ExpectAsync("200", "POST", Tables, Create);
        await ExpectAsync(Refused, "POST", T, Remove);
        string renamed = Schema.Replace("'n'", "'m'", StringComparison.Ordinal);
        string updates = "{'action':'add-schema','schema':" + renamed + "},{'action':'set-current-schema','schema-id':-1}";
        await ExpectAsync("200", "POST", T, $"{{'updates':[{updates}]}}");
        await ExpectAsync("200", "POST", T, Remove);
        Assert.Single(_last!["metadata"]!["schemas"]!.AsArray());
    }

    [Fact]
    public async Task A_replacement_may_have_its_files_in_the_folder_that_Trino_chooses()
    {
        await ExpectAsync("200", "POST", Tables, Create);
        string own = Location;
        string chosen = $"s3://tables/tables/t-{new string('a', 32)}";
        string snapshot = await WriteSnapshotAsync(chosen, 1);
        await ExpectAsync(Refused, "POST", T, $"{{'updates':[{snapshot}]}}");
        await ExpectAsync("200", "POST", T, $"{{'updates':[{{'action':'set-location','location':'{chosen}'}},{snapshot}]}}");
        Assert.Equal((own, 10L), (Location, (await _service.Definitions.DescribeAsync("t", Cancellation)).Statistics.Rows));

        await ExpectAsync("200", "POST", Tables, Create.Replace("'t'", "'other'", StringComparison.Ordinal));
        await ExpectAsync(Refused, "POST", $"{Tables}/other", $"{{'updates':[{{'action':'set-location','location':'{chosen}'}}]}}");
    }

    [Fact]
    public async Task A_staged_table_appears_with_its_commit_and_its_rows()
    {
        await ExpectAsync("200", "POST", Tables, Create[..^1] + ",'stage-create':true}");
        string location = Location;
        string commit = "{'requirements':[{'type':'assert-create'}],'updates':[{'action':'add-schema','schema':" + Schema + "},"
            + "{'action':'set-current-schema','schema-id':-1},{'action':'add-spec','spec':{'fields':[]}},"
            + $"{{'action':'set-location','location':'{location}'}},{await WriteSnapshotAsync(location, 1)}]}}";
        await ExpectAsync("404 NoSuchTableException", "GET", T);

        await ExpectAsync("200", "POST", T, commit);

        Assert.Equal(10, (await _service.Definitions.DescribeAsync("t", Cancellation)).Statistics.Rows);
        await ExpectAsync("409 AlreadyExistsException", "POST", T, commit);
    }

    [Fact]
    public async Task A_commit_on_an_old_snapshot_fails_so_that_the_engine_repeats_it()
    {
        static string Commit(string parent, string updates) =>
            $"{{'requirements':[{{'type':'assert-ref-snapshot-id','ref':'main','snapshot-id':{parent}}}],'updates':[{updates}]}}";
        await ExpectAsync("200", "POST", Tables, Create);
        (string first, string second) = (await WriteSnapshotAsync(Location, 1), await WriteSnapshotAsync(Location, 2));

        await ExpectAsync("200", "POST", T, Commit("null", first));
        await ExpectAsync("409 CommitFailedException", "POST", T, Commit("null", second));
        await ExpectAsync(
            "409 CommitFailedException", "POST", T, "{'requirements':[{'type':'assert-current-schema-id','current-schema-id':5}]}");
        await ExpectAsync("200", "POST", T, Commit("1", second));

        Assert.Equal(2, (long)_last!["metadata"]!["current-snapshot-id"]!);
    }

    [Theory]
    [InlineData("s3://tables/_cairn/roots/other")]
    [InlineData("LOCATION/../other/data/a.parquet")]
    [InlineData("LOCATION-other/a.parquet")]
    public async Task A_snapshot_with_a_file_outside_the_table_is_refused(string path)
    {
        await ExpectAsync("200", "POST", Tables, Create);
        string updates = await WriteSnapshotAsync(Location, 1, path.Replace("LOCATION", Location, StringComparison.Ordinal));
        Assert.Contains("is outside", await ExpectAsync(Refused, "POST", T, $"{{'updates':[{updates}]}}"));
    }

    [Theory]
    [InlineData("{'action':'set-properties','updates':{'cairn.folded':'{}'}}", "reserved for Cairn")]
    [InlineData("{'action':'remove-properties','removals':['cairn.settings']}", "reserved for Cairn")]
    [InlineData("{'action':'add-snapshot','snapshot':{'timestamp-ms':1,'sequence-number':9223372036854775807}}", "next sequence number")]
    [InlineData("{'action':'set-location','location':'s3://tables/elsewhere'}", "not supported")]
    [InlineData("{'action':'upgrade-format-version','format-version':3}", "not supported")]
    [InlineData("{'action':'add-schema','schema':" + Schema + "},{'action':'set-current-schema','schema-id':-1}", "columns id")]
    [InlineData("{'action':'add-spec','spec':{'fields':[]}}", "partitioned by day")]
    public async Task An_engine_cannot_change_what_Cairn_relies_on(string updates, string cause)
    {
        await _service.Definitions.CreateAsync("t", new(), [], ifNotExists: false, Cancellation);
        string before = await ExpectAsync("200", "GET", T);

        Assert.Contains(cause, await ExpectAsync(Refused, "POST", T, $"{{'updates':[{updates}]}}"));

        Assert.Equal(before, await ExpectAsync("200", "GET", T));
    }

    [Theory]
    [InlineData("namespaces", "{'namespace':['a'],'properties':{'x':'1'}}")]
    [InlineData("namespaces/default/properties", "{'updates':{'z':'3'},'removals':['x']}")]
    [InlineData("namespaces/default/register", "{'name':'u','metadata-location':'s3://tables/external/a/b/metadata/c','overwrite':false}")]
    [InlineData("namespaces/default/views", "{'name':'v','schema':" + Schema + ",'location':'x','properties':{'x':'1'},'view-version':{"
        + "'timestamp-ms':1,'summary':{},'default-namespace':['a'],'representations':[{'type':'sql','sql':'x','dialect':'spark'}]}}")]
    [InlineData("tables/rename", "{'source':{'namespace':['default'],'name':'t'},'destination':{'namespace':['default'],'name':'u'}}")]
    [InlineData(Tables, "{'name':'u','schema':" + Schema + ",'properties':{'x':'1'},'stage-create':false,'write-order':{'fields':[]},"
        + "'partition-spec':{'fields':[{'source-id':1,'name':'n','transform':'identity'}]}}")]
    [InlineData(T, "{'requirements':[{'type':'assert-ref-snapshot-id','ref':'main','snapshot-id':-1}],'updates':[SNAPSHOT,"
        + "{'action':'add-schema','schema':" + Schema + "},{'action':'set-current-schema','schema-id':-1},"
        + "{'action':'set-statistics','statistics':{'snapshot-id':1}},{'action':'remove-properties','removals':['x']},"
        + "{'action':'remove-snapshots','snapshot-ids':[7]}]}")]
    public async Task A_body_with_any_value_replaced_is_never_an_error_of_the_server(string path, string template)
    {
        await ExpectAsync("200", "POST", Tables, Create);
        string body = template.Replace("SNAPSHOT", await WriteSnapshotAsync(Location, 1), StringComparison.Ordinal);
        foreach (string broken in (string[])["", "null", "[]", "7", body[..^1], "{'namespace':1,'namespace':2,'updates':1,'updates':2}"])
        {
            await ExpectAsync(Refused, "POST", path, broken);
        }

        foreach (string variant in Variants(JsonNode.Parse(body.Replace('\'', '"'))))
        {
            await using IcebergCatalogTests copy = new();
            foreach (string key in _bucket.Keys(""))
            {
                byte[] content = (await _bucket.ReadAsync(key, Cancellation))!.Content;
                await copy._bucket.PutAsync(key, content, PutCondition.None, Cancellation);
            }

            CatalogAnswer answer = await copy.SendAsync("POST", path, variant);
            Assert.True(answer.Status < 500, $"{variant}: {Encoding.UTF8.GetString(answer.Body)}");

            // Whatever was accepted leaves all tables readable.
            Exception? failure =
                await Record.ExceptionAsync(() => copy._service.Definitions.ListAsync(null, TableAccess.Full, Cancellation));
            Assert.True(failure is null, $"{variant}: {failure}");
        }
    }

    [Fact]
    public async Task A_registered_file_with_any_value_replaced_is_refused_or_readable()
    {
        const string External = "s3://tables/external/default/t";
        const string File = External + "/metadata/1.metadata.json";
        string snapshot = JsonNode.Parse($"[{await WriteSnapshotAsync(External, 1)}]".Replace('\'', '"'))![0]!["snapshot"]!.ToJsonString();
        string metadata = $"{{'format-version':2,'location':'{External}','schemas':[{Schema[..^1]},'schema-id':0}}],'current-schema-id':0,"
            + "'partition-specs':[{'spec-id':0,'fields':[{'source-id':1,'name':'n','transform':'identity'}]}],'properties':{'x':'1'},"
            + "'refs':{'a':{'type':'tag','snapshot-id':1}},'snapshot-log':[{'timestamp-ms':1,'snapshot-id':1}],"
            + $"'current-snapshot-id':1,'snapshots':[{snapshot}]}}";
        HashSet<int> statuses = [];
        foreach (string variant in Variants(JsonNode.Parse(metadata.Replace('\'', '"'))))
        {
            byte[] content = Encoding.UTF8.GetBytes(variant.Replace('\'', '"'));
            await _bucket.PutAsync(StoreKeys.KeyOf(File), content, PutCondition.None, Cancellation);
            statuses.Add((await SendAsync("POST", "namespaces/default/register", $"{{'name':'t','metadata-location':'{File}'}}")).Status);
            await _service.Definitions.ListAsync(null, TableAccess.Full, Cancellation);
            await SendAsync("DELETE", T, "");
        }

        Assert.Equal([200, 400], statuses.Order());
    }

    [Theory]
    [InlineData("namespaces", "{'namespace':['a','b']}")]
    [InlineData(Tables, "{'name':'t','schema':" + Schema + ",'properties':{'format-version':'1'}}")]
    [InlineData(Tables, "{'name':'t','schema':{'type':'struct','fields':"
        + "[{'id':1,'name':'n','required':false,'type':'long','initial-default':7}]}}")]
    [InlineData("namespaces/default/views", "{'name':'v','schema':" + Schema
        + ",'view-version':{'default-namespace':[],'representations':[{'type':'sql','sql':'x','dialect':'spark'}]}}")]
    public async Task Nothing_that_an_older_node_would_misread_is_stored(string path, string body)
    {
        _obstacle = "Upgrade all nodes.";
        Assert.Contains(_obstacle, await ExpectAsync(Refused, "POST", path, body));
        Assert.Empty(_bucket.Keys(""));
    }

    /// <summary>The document with one of its values replaced, for each value and each kind of replacement.</summary>
    private static IEnumerable<string> Variants(JsonNode? node)
    {
        IEnumerable<string> Within(string?[] names, JsonNode?[] values) => values.SelectMany((value, at) => Variants(value).Select(
            text => string.Join(',', values.Select((other, index) => names[index] + (index == at ? text : other!.ToJsonString())))));
        return ((string[])["null", "''", "-1", "9223372036854775807", "1.5", "true", "[]", "[null]", "{}", "'\\ud800'"]).Concat(node switch
        {
            JsonObject map =>
                Within([.. map.Select(pair => $"'{pair.Key}':")], [.. map.Select(pair => pair.Value)]).Select(t => $"{{{t}}}"),
            JsonArray list => Within(new string?[list.Count], [.. list]).Select(text => $"[{text}]"),
            _ => [],
        });
    }

    /// <summary>Writes manifests for a file of ten rows, as an engine does.</summary>
    /// <returns>The updates that commit them.</returns>
    private async Task<string> WriteSnapshotAsync(string location, int number, string? path = null)
    {
        Manifest manifest = new($"{location}/metadata/m{number}.avro", 1, 0, false, number, number)
        {
            LeastSequenceNumber = number,
            Files = [0, 1, 0],
            Rows = [0, 10, 0],
        };
        ManifestEntry entry = new(EntryStatus.Added, number, number, number, new(path ?? $"{location}/data/{number}.parquet", 10, 100));
        string list = $"{location}/metadata/snap-{number}.avro";
        byte[] entries = ManifestCodec.Encode(new(StoredSample.Read(".metadata.json")), [entry]);
        await _bucket.PutAsync(StoreKeys.KeyOf(manifest.Path), entries, PutCondition.None, Cancellation);
        byte[] manifests = ManifestListCodec.Encode([manifest], number, number);
        await _bucket.PutAsync(StoreKeys.KeyOf(list), manifests, PutCondition.None, Cancellation);
        return $"{{'action':'add-snapshot','snapshot':{{'snapshot-id':{number},'sequence-number':{number},'timestamp-ms':1,'schema-id':0,"
            + $"'manifest-list':'{list}','summary':{{'operation':'append','total-records':'10'}}}}}},"
            + $"{{'action':'set-snapshot-ref','ref-name':'main','type':'branch','snapshot-id':{number}}}";
    }

    private Task<CatalogAnswer> SendAsync(string method, string path, string body) => _service.Iceberg.AnswerAsync(
        new CatalogRequest(
            method,
            path.Split('?')[0].Split('/'),
            path.Split('?')[1..].Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]),
            Encoding.UTF8.GetBytes(body.Replace('\'', '"')),
            null) { Access = TableAccess.Full },
        Cancellation);

    private async Task<string> ExpectAsync(string outcome, string method, string path, string body = "")
    {
        CatalogAnswer answer = await SendAsync(method, path, body);
        _last = answer.Body.Length == 0 ? null : JsonNode.Parse(answer.Body);
        Assert.True(outcome == $"{answer.Status} {_last?["error"]?["type"]}".Trim(), $"{method} {path} {body}: {answer.Status} {_last}");
        return Encoding.UTF8.GetString(answer.Body).Replace('"', '\'');
    }
}
