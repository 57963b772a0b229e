using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Primitives;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Stands in for DuckDB. Its files are JSON lines, and a statement selects all rows of table t, or those with the id $1.</summary>
internal sealed class ModelEngine(ITableStore store, IEntropy entropy) : ISqlEngine
{
    /// <summary>Chooses another table than t for the text of a statement.</summary>
    public Func<string, string> ChooseTable { get; init; } = static _ => "t";

    public Task<IReadOnlyList<string>> NameAsync(
        IReadOnlyList<string> expressions, CancellationToken cancellationToken) => Task.FromResult(expressions);

    public Task<Statement> InspectAsync(ParsedSql sql, CancellationToken cancellationToken)
    {
        string table = ChooseTable(sql.Text);
        TableReference reference = new(table, $"default.{table}", null, null, []);
        return Task.FromResult(new Statement(sql, [reference], null, IsRepeatable: true));
    }

    public async Task<QueryOutput> QueryAsync(QueryJob job, CancellationToken cancellationToken)
    {
        if (job.Statement.Sql.StartsWith("SELECT count(*)", StringComparison.Ordinal))
        {
            return await CountAsync(job);
        }

        IEnumerable<JsonNode> rows = (await SelectAsync(job)).Select(row => row.Values.DeepClone()).Select(row =>
        {
            row["timestamp"] = TimeText.FromMicroseconds((long)row["timestamp"]!)!.Value.ToString("O", CultureInfo.InvariantCulture);
            return row;
        });
        return new QueryOutput([], new MemoryStream(Encode(rows)), IsCut: false);
    }

    public async Task<IReadOnlyList<DataFile>> WriteAsync(WriteJob job, CancellationToken cancellationToken)
    {
        JsonNode[] rows = [.. (await ReadAsync(job.Rows)).Select(row => row.Values)];
        List<DataFile> files = [];
        foreach (var day in rows.GroupBy(row => TimeText.ToDay(TimeText.FromMicroseconds((long)row["timestamp"]!)!.Value)))
        {
            files.Add(await PutAsync(job.Target, [.. day]) with { Day = day.Key, Partition = job.Target.Partition });
        }

        return files;
    }

    public async Task<IReadOnlyList<DataFile>> DeleteAsync(DeleteJob job, CancellationToken cancellationToken)
    {
        List<(DataFile? File, int Position, JsonNode Values)> live = await ReadAsync(job.From);
        if (job.Keys is not { } keys)
        {
            HashSet<(string, int)> kept = [.. live.Select(row => (row.File!.Path, row.Position))];
            return await WriteDeletesAsync(
                job.Target, (await ReadAsync(WithoutDeletes(job.From))).Where(row => !kept.Contains((row.File!.Path, row.Position))));
        }

        HashSet<string> ids = [.. (await ReadAsync(keys)).Select(row => IdOf(row.Values))];
        return await WriteDeletesAsync(job.Target, live.Where(row => HasKey(job.From, row, ids) != job.IsInverted));
    }

    public async Task<Stream> ListKeysAsync(TableScan rows, CancellationToken cancellationToken)
    {
        List<KeyEntry> entries = [];
        foreach ((int index, JsonNode[] read) in (await StoreCalls.MapAsync(rows.Files, scan => ReadAsync(scan.File))).Index())
        {
            entries.AddRange(read.Select((row, position) => new KeyEntry(KeyHash.Of(IdOf(row)), index, position)));
        }

        foreach ((int index, LogObject item) in rows.Log.Index())
        {
            item.ForEachRow(new RowShape(rows.Columns), line => entries.Add(new(KeyHash.Of(IdOf(JsonNode.Parse(line.Span)!)), index, 0)));
        }

        byte[] content = new byte[entries.Count * KeyEntry.SizeBytes];
        foreach ((int index, KeyEntry entry) in entries.OrderBy(entry => entry.Hash).Index())
        {
            entry.Write(content.AsSpan(index * KeyEntry.SizeBytes));
        }

        return new MemoryStream(content);
    }

    public async Task<byte[]> ReadCachedAsync(
        ListedObject stored, IReadOnlyList<ByteRange> ranges, long blockBytes, CancellationToken cancellationToken)
    {
        byte[] content = (await store.ReadAsync(stored.Key, cancellationToken) ?? throw new FileGoneException(stored.Key)).Content;
        return [.. ranges.SelectMany(range => content[(int)range.Offset..(int)range.End])];
    }

    public Task<Stream> CreateScratchAsync() => Task.FromResult<Stream>(new MemoryStream());

    public Task<QueryShape> DescribeAsync(QueryJob job, CancellationToken cancellationToken) =>
        Task.FromResult(new QueryShape([.. job.Scans[0].Columns.Select(column => new ResultColumn(column.Name, column.Type))], []));

    public async Task<ChangeResult> ChangeAsync(ChangeJob job, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataFile> files = job.Kind == ChangeKind.Insert
            ? await WriteAsync(new WriteJob(job.Query.Scans[0], job.Target), cancellationToken)
            : await WriteDeletesAsync(job.Target, await SelectAsync(job.Query));
        return new ChangeResult(files, files.Sum(file => file.Rows));
    }

    public Task<ParquetUpload> DescribeParquetAsync(string path, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The model reads no Parquet.");

    public Task<QueryOutput> ReadParquetAsync(ParquetUpload file, long rows, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The model reads no Parquet.");

    private static string IdOf(JsonNode row) => (string)row["id"]!;

    private static TableScan WithoutDeletes(TableScan scan) =>
        scan with { Files = [.. scan.Files.Select(rows => rows with { Deletes = [] })] };

    /// <summary>Trusts the positions from the index, as DuckDB does, so that a wrong one shows in the table.</summary>
    private static bool HasKey(TableScan scan, (DataFile? File, int Position, JsonNode Values) row, HashSet<string> ids) =>
        scan.Files.FirstOrDefault(rows => ReferenceEquals(rows.File, row.File))?.KeyRows?.Contains(row.Position)
            ?? ids.Contains(IdOf(row.Values));

    private static byte[] Encode(IEnumerable<JsonNode> rows) =>
        Encoding.UTF8.GetBytes(string.Concat(rows.Select(r => r.ToJsonString() + "\n")));

    /// <summary>
    /// Answers the checks for conflicts, which count either the rows or the IDs that several rows have.
    /// </summary>
    private async Task<QueryOutput> CountAsync(QueryJob job)
    {
        string[] ids = [.. (await ReadAsync(job.Scans[0])).Select(row => IdOf(row.Values))];
        int total = job.Statement.Sql.Contains("GROUP BY", StringComparison.Ordinal)
            ? ids.CountBy(id => id).Count(id => id.Value > 1)
            : ids.Length;
        return new QueryOutput([], new MemoryStream(Encode([new JsonObject { ["total"] = total }])), IsCut: false);
    }

    private async Task<IEnumerable<(DataFile? File, int Position, JsonNode Values)>> SelectAsync(QueryJob job) =>
        (await ReadAsync(job.Scans[0])).Where(row => job.Parameters is not [var id] || id.GetString() == IdOf(row.Values));

    private async Task<List<(DataFile? File, int Position, JsonNode Values)>> ReadAsync(TableScan scan)
    {
        List<(DataFile? File, int Position, JsonNode Values)> rows = [];
        foreach ((ScanFile file, JsonNode[][] read) in await StoreCalls.MapAsync(
            scan.Files, async file => (file, await Task.WhenAll(file.Deletes.Prepend(file.File).Select(ReadAsync)))))
        {
            HashSet<int> deleted = [.. read.Skip(1).SelectMany(deletes => deletes).Select(position => (int)position)];
            rows.AddRange(read[0].Index()
                .Where(row => !deleted.Contains(row.Index)
                    && (file.Span is not var (first, last) || (row.Index >= first && row.Index <= last)))
                .Select(row => ((DataFile?)file.File, row.Index, row.Item)));
        }

        foreach (LogObject item in scan.Log.OrderBy(item => item.Written))
        {
            item.ForEachRow(new RowShape(scan.Columns), line =>
            {
                JsonNode values = JsonNode.Parse(line.Span)!;
                rows.RemoveAll(row => scan.HasUniqueIds && HasKey(scan, row, [IdOf(values)]));

                // A scan without unique IDs has deletions only as the keys of a DeleteJob.
                rows.AddRange(scan.HasUniqueIds && values[RowShape.DeletedField] is not null ? [] : [(null, 0, values)]);
            });
        }

        return rows;
    }

    private async Task<JsonNode[]> ReadAsync(DataFile file) =>
    [
        .. Encoding.UTF8.GetString(
            (await store.ReadAsync(file.Key, CancellationToken.None) ?? throw new FileGoneException(file.Key)).Content)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!),
    ];

    private Task<List<DataFile>> WriteDeletesAsync(FileTarget target, IEnumerable<(DataFile? File, int Position, JsonNode Values)> rows) =>
        StoreCalls.MapAsync(rows.GroupBy(row => row.File!), async file => await PutAsync(target, [.. file.Select(row => row.Position)]) with
        {
            IsDeletes = true,
            Day = file.Key.Day,
            ReferencedPath = file.Key.Path,
        });

    private async Task<DataFile> PutAsync(FileTarget target, JsonNode[] rows)
    {
        byte[] content = Encode(rows);
        DataFile file = new($"{target.Location}/data/{entropy.NextUInt64():x16}.parquet", rows.Length, content.Length);
        await store.PutAsync(file.Key, content, PutCondition.None, CancellationToken.None);
        return file;
    }
}
