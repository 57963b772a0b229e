using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Sql.Dialect;
using Cairn.Sql.Parquet;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Execution;

/// <summary>Writes the rows of a query to a Parquet file, and keeps apart values that compare as equal.</summary>
/// <remarks>
/// Purpose: DuckDB gives 0 and -0 one entry in a dictionary, and likewise 1 month and 30 days. Dictionaries can be
/// turned off only for a whole file, which would enlarge its other columns. All NaNs count as one value.
/// Steps: (1) write the file, and note the columns that have a negative zero; (2) if such a column has a dictionary,
/// write the file again with the bits of its numbers as integers; (3) restore their type in the footer.
/// Invariant: the query may give other rows each time, so every attempt watches the remaining columns. Each attempt
/// but the last adds a column to those that are written as bits, which bounds the attempts.
/// Concurrency: a process writes one file at a time. DuckDB notes zeros on any of its threads.
/// </remarks>
/// <param name="path">The file to write.</param>
/// <param name="run">Runs a statement, and returns DuckDB's message if it has failed.</param>
internal sealed partial class ParquetCopy(string path, Func<string, string?> run)
{
    /// <summary>Names the function that finds negative zeros. The columns of its arguments are appended.</summary>
    public const string WatchFunction = "watch_zeros ";

    private static readonly ConcurrentDictionary<int, bool> Noted = new();

    public static void NoteZero(string column) => Noted.TryAdd(int.Parse(column, CultureInfo.InvariantCulture), true);

    /// <returns>DuckDB's message if the query has failed; otherwise null.</returns>
    public string? Write(string select, IReadOnlyList<ResultColumn> columns, string options)
    {
        string Copy(string rows) => $"COPY ({rows}) TO {SqlText.Text(path)} (FORMAT parquet, {options}";
        if (FindTypes(columns) is not { } types)
        {
            return run($"{Copy(select)}, DICTIONARY_SIZE_LIMIT 0)");
        }

        if (!types.Any(type => type.HasFloats))
        {
            return run($"{Copy(select)})");
        }

        HashSet<int> asBits = [];
        do
        {
            Noted.Clear();
            string cells = SqlText.List(
                SelectCells(types, asBits).Zip(columns, (cell, column) => $"{cell} AS {SqlText.Name(column.Name)}"));
            if (run($"{Copy($"SELECT {cells} FROM ({select})")})") is { } failure) // (1), (2)
            {
                return failure;
            }
        }
        while (AddDoubtful(types, asBits));

        if (asBits.Count > 0)
        {
            FloatBits.Relabel(path, [.. ListOwners(types).Select(asBits.Contains)]); // (3)
        }

        return null;
    }

    /// <summary>Returns the index of the column for each primitive field that is a float, and -1 for others.</summary>
    private static int[] ListOwners(TypeTree[] types) =>
        [.. types.SelectMany((type, index) => type.Leaves.Select(leaf => TypeTree.IsFloat(leaf) ? index : -1))];

    /// <summary>Returns null if the file must have no dictionaries. A table's types never require that.</summary>
    private static TypeTree[]? FindTypes(IReadOnlyList<ResultColumn> columns)
    {
        static bool IsOpaque(TypeTree type) => type.IsScalar
            ? OpaqueType().IsMatch(type.Name)
            : type.Members.Any(member => member.Name.Length == 0 || IsOpaque(member.Type));

        try
        {
            TypeTree[] types = [.. columns.Select(column => TypeTree.Parse(column.Type))];
            return types.Any(IsOpaque) ? null : types;
        }
        catch (TableException)
        {
            // A type is nested too deeply to be examined.
            return null;
        }
    }

    private static string[] SelectCells(TypeTree[] types, HashSet<int> asBits)
    {
        string[] cells = [.. types.Select((type, index) => SelectCell(type, index, asBits.Contains(index)))];

        // One call watches all plain columns, because DuckDB takes a millisecond to plan each call.
        int[] plain =
            [.. Enumerable.Range(0, types.Length).Where(index => TypeTree.IsFloat(types[index].Name)).Except(asBits)];
        if (plain is [var first, ..])
        {
            cells[first] = $"{Watch(plain, plain.Select(index => cells[index]))}::{types[first]}";
        }

        return cells;
    }

    private static string SelectCell(TypeTree type, int index, bool isBits)
    {
        string cell = $"#{index + 1}";
        TypeTree bits =
            type.ReplaceLeaves(leaf => leaf switch { "FLOAT" => "INTEGER", "DOUBLE" => "BIGINT", _ => leaf });
        if (isBits)
        {
            return type.ConvertTo(cell, bits, (value, _, integer) => $"{value}::BIT::{integer}");
        }

        return type.IsScalar
            ? cell
            : type.ConvertTo(cell, bits, (value, floating, _) => $"{Watch([index], [value])}::{floating}");
    }

    private static string Watch(int[] columns, IEnumerable<string> values) =>
        $"{OwnCalls.DoubleFunction}('{WatchFunction}{string.Join(',', columns)}', {SqlText.List(values)})";

    /// <summary>Adds the noted columns whose numbers are in a dictionary, and returns whether there are any.</summary>
    private bool AddDoubtful(TypeTree[] types, HashSet<int> asBits)
    {
        if (Noted.IsEmpty)
        {
            return false;
        }

        const int DictionaryOffset = 11;
        using FileStream file = File.OpenRead(path);
        int[] owners = ListOwners(types);
        int before = asBits.Count;
        asBits.UnionWith(
            from rows in ParquetFooter.ReadFields(file.SafeFileHandle, file.Length).GetList<ThriftStruct>(4)
            from chunk in ParquetFooter.ChunksIn(rows).Index()
            where Noted.ContainsKey(owners[chunk.Index]) && chunk.Item.FindNumber(DictionaryOffset) is not null
            select owners[chunk.Index]);
        return asBits.Count > before;
    }

    /// <summary>No integer type has the size of an interval, and the other types hide their parts.</summary>
    [GeneratedRegex(@"^(INTERVAL|VARIANT)$|^UNION\(|\]$")]
    private static partial Regex OpaqueType();
}
