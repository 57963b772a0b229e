using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Statements;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Transactions;

/// <summary>
/// The columns that an INSERT ... VALUES fills, for a caller that collects rows before it writes them.
/// </summary>
/// <remarks>
/// Purpose: a duplicate key must fail its own statement. This class therefore reads the table's greatest keys once, and
/// then knows of most keys that they are new. It keeps only hashes, because a false alarm merely costs time.
/// </remarks>
public sealed class BatchTarget : IDisposable
{
    /// <summary>Reading this many keys takes about as long as a few statements.</summary>
    private const int MaxKnownKeys = 100_000;

    /// <summary>This covers the hashes, and a megabyte of rows in the caller's buffers.</summary>
    private const int MemoryBytes = 4 << 20;

    private readonly TableQueries _queries;
    private readonly MemoryLease _memory;
    private readonly int[] _key;
    private HashSet<ulong>? _hashes;

    /// <summary>If not all keys were read, the first column of the least one that was.</summary>
    private string? _floor;

    private BatchTarget(
        TableQueries queries, TableName table, IReadOnlyList<Column> columns, int[] key, MemoryLease memory)
    {
        _queries = queries;
        _key = key;
        _memory = memory;
        Table = table;
        Columns = columns;
    }

    public TableName Table { get; }

    /// <summary>The column of each value in a row.</summary>
    public IReadOnlyList<Column> Columns { get; }

    /// <summary>Returns whether the keys of all rows are certainly new, and remembers them.</summary>
    /// <param name="cells">
    /// The rows one after the other. Integers, dates and UUIDs must have their standard form.
    /// </param>
    /// <param name="access">The caller's permissions.</param>
    /// <param name="cancellationToken">Stops reading the keys.</param>
    public async ValueTask<bool> TryAddKeysAsync(
        IReadOnlyList<string?> cells, TableAccess access, CancellationToken cancellationToken)
    {
        if (_key.Length == 0)
        {
            return true;
        }

        if (!access.May(TableAction.Read, Table))
        {
            return false;
        }

        _hashes ??= await ReadKeysAsync(access, cancellationToken);
        for (int row = 0; row < cells.Count; row += Columns.Count)
        {
            string[] key = [.. _key.Select(place => cells[row + place]!)];
            if (!IsAboveFloor(key[0]) || !_hashes.Add(HashOf(key)))
            {
                return false;
            }
        }

        return true;
    }

    public void Dispose() => _memory.Dispose();

    /// <returns>Null if only the engine can check the table's rules, or if the node has no memory to spare.</returns>
    internal static async Task<BatchTarget?> FindAsync(
        TableCore core, TableQueries queries, QueryRequest request, CancellationToken cancellationToken)
    {
        ParsedSql sql = (await queries.QualifyAsync(request, cancellationToken)).Syntax;
        if (StatementParser.Parse(sql) is not Command.Insert { Rows: [var values, ..], OnConflict: null } insert
            || !request.Access.May(TableAction.Write, insert.Table)
            || await core.Names.FindAsync(insert.Table, cancellationToken) is not { } table)
        {
            return null;
        }

        TargetTable target = new(table, table.Metadata.Columns, alias: null, parameters: []);
        List<Column> columns = [.. target.MatchInserted(insert.Columns, values.Count)];
        int[] key = [.. target.Key.Select(column => columns.IndexOf(column))];

        if (target.Key.Except(columns).Any(column => column.Rules.Default is { Function: not ColumnDefault.Uuid }))
        {
            return null;
        }

        // A key with a generated column is always new.
        key = key.Contains(-1) ? [] : key;
        bool hasIdRules = columns.Any(column => column.Id == FixedColumns.Id.Id)
            && table.Settings is not { IdMaxLength: 0, IdPattern: "", IdAllowedCharacters: "" };
        if (hasIdRules || key.Any(place => columns[place].Rules.Type == ColumnRules.Json)
            || key.Any(place => columns[place].Type is not ("int" or "long" or "string" or "uuid" or "date")))
        {
            return null;
        }

        // A buffer only saves time, so it leaves half of the memory to transactions, which fail without it.
        MemoryShare share = core.SessionMemory;
        return share.UsedBytes + MemoryBytes <= share.CapacityBytes / 2 && share.TryReserve(MemoryBytes) is { } memory
            ? new(queries, insert.Table, columns, key, memory)
            : null;
    }

    /// <summary>With 32 bits, one batch of 12,000 rows in sixty would have a false alarm.</summary>
    private static ulong HashOf(IEnumerable<string?> key) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(string.Join('\0', key).AsSpan()));

    /// <summary>
    /// The engine orders text by its UTF-8 bytes, which agrees with .NET if one of the two texts is ASCII.
    /// </summary>
    private bool IsAboveFloor(string value) => _floor switch
    {
        null => true,
        _ when Columns[_key[0]].Type is "int" or "long" =>
            long.Parse(value, CultureInfo.InvariantCulture) > long.Parse(_floor, CultureInfo.InvariantCulture),
        _ => Ascii.IsValid(value) && string.CompareOrdinal(value, _floor) > 0,
    };

    private async Task<HashSet<ulong>> ReadKeysAsync(TableAccess access, CancellationToken cancellationToken)
    {
        string[] names = [.. _key.Select(place => $"t.{SqlText.Name(Columns[place].Name)}")];
        string sql = $"SELECT [{SqlText.List(names.Select(name => $"{name}::VARCHAR"))}] AS cells "
            + $"FROM {SqlText.Table(Table)} AS t ORDER BY {names[0]} DESC LIMIT {MaxKnownKeys}";
        using QueryOutput output =
            await _queries.ExportAsync(new(sql, access), ResultFormat.JsonLines, cancellationToken);
        using StreamReader lines = new(output.Content, leaveOpen: true);
        HashSet<ulong> hashes = [];
        int count = 0;
        string? least = null;
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            using JsonDocument row = JsonDocument.Parse(line);
            string?[] key = [.. row.RootElement.GetProperty("cells").EnumerateArray().Select(cell => cell.GetString())];
            hashes.Add(HashOf(key));
            least = key[0];
            count++;
        }

        _floor = count == MaxKnownKeys || output.IsCut ? least : null;
        return hashes;
    }
}
